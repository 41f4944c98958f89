package weave.tools.host.managers;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import weave.kernel.link.Link;
import weave.kernel.vxlan.device.PacketSockets;

/**
 * Reads which links the network managers of the calling thread's network namespace configure.
 *
 * <p>A manager's state files are read through {@code /proc/<pid>/root}. So a pod needs no mount,
 * and the files of a stopped manager, or of another namespace's, do not count. Without the host's
 * PID namespace, only the sockets of its DHCP client give it away.
 */
public final class Claims {
    private static final Path PROC = Path.of("/proc");
    private static final Path SELF = PROC.resolve("thread-self");
    private static final int NETLINK_PORT_COLUMN = 2;
    private static final int COMMAND_LENGTH_MAX = 15;
    private static final int FILE_LENGTH_MAX = 16 * 1024;

    private Claims() {}

    /**
     * @param bridge may have the DHCP client of an operator
     */
    public static List<Claim> among(List<Link> links, String bridge) {
        Set<Integer> dhcp = PacketSockets.ofDhcpClients();
        List<Claim> claims = new ArrayList<>();
        running()
                .forEach((manager, run) ->
                        claims.add(
                                switch (manager) {
                                    case NETWORKD ->
                                            ofNetworkd(run.resolve("systemd"), links, dhcp);
                                    case NETWORK_MANAGER ->
                                            ofNetworkManager(run.resolve("NetworkManager"), links);
                                }));
        claims.removeIf(claim -> claim.links().isEmpty());
        List<Link> unexplained =
                links.stream()
                        .filter(link -> dhcp.contains(link.index()) && !link.name().equals(bridge))
                        .toList();
        return claims.isEmpty() && !unexplained.isEmpty()
                ? List.of(new Claim(Optional.empty(), unexplained, List.of()))
                : claims;
    }

    /**
     * networkd 252 takes a link that leaves a bridge for a new one, and may then delete its state
     * file. Its sockets still show that it manages the link.
     */
    private static Claim ofNetworkd(Path state, List<Link> links, Set<Integer> dhcp) {
        Set<Integer> sockets = new HashSet<>(dhcp);
        sockets.addAll(PacketSockets.ofLldpClients());
        List<Link> claimed = new ArrayList<>();
        Set<String> files = new TreeSet<>();
        for (Link link : links) {
            List<String> lines = lines(state.resolve("netif/links/" + link.index()));
            Optional<String> file = value(lines, "NETWORK_FILE");
            if (file.isPresent() && !lines.contains("ADMIN_STATE=unmanaged")) {
                claimed.add(link);
                files.add(file.get().replace("\"", "").replaceAll("[^ -~]", "?"));
            } else if (lines.isEmpty() && sockets.contains(link.index())) {
                claimed.add(link);
            }
        }
        return new Claim(Optional.of(Manager.NETWORKD), claimed, List.copyOf(files));
    }

    /** It only observes the devices that it lists as "connected (externally)". */
    private static Claim ofNetworkManager(Path state, List<Link> links) {
        Set<String> external = new HashSet<>();
        for (Path file : list(state.resolve("system-connections"))) {
            List<String> profile = lines(file);
            if (profile.contains("volatile=true")) {
                value(profile, "uuid").ifPresent(external::add);
            }
        }
        List<Link> claimed = new ArrayList<>();
        for (Link link : links) {
            List<String> device = lines(state.resolve("devices/" + link.index()));
            if (device.contains("managed=true")
                    && value(device, "connection-uuid").filter(external::contains).isEmpty()) {
                claimed.add(link);
            }
        }
        return new Claim(Optional.of(Manager.NETWORK_MANAGER), claimed, List.of());
    }

    /**
     * The {@code /run} of each running manager. The port of a process's first netlink socket is its
     * PID, which saves a scan of all processes.
     */
    private static Map<Manager, Path> running() {
        Map<Manager, Path> found = new EnumMap<>(Manager.class);
        for (String pid : netlinkPorts()) {
            Path process = PROC.resolve(pid);
            List<String> command = lines(process.resolve("comm"));
            for (Manager manager : Manager.values()) {
                String name = manager.program();
                // In a user namespace, anyone could present files under that name.
                if (command.contains(name.substring(0, Math.min(name.length(), COMMAND_LENGTH_MAX)))
                        && shares(process, "ns/net")
                        && shares(process, "ns/user")) {
                    found.put(manager, process.resolve("root/run"));
                }
            }
        }
        return found;
    }

    private static List<String> netlinkPorts() {
        try (Stream<String> sockets = Files.lines(SELF.resolve("net/netlink"), ISO_8859_1)) {
            return sockets.skip(1)
                    .map(line -> line.strip().split(" +", -1)[NETLINK_PORT_COLUMN])
                    // The others are the kernel's, or negative numbers printed without a sign.
                    .filter(port -> !port.equals("0") && port.length() < 10)
                    .distinct()
                    .toList();
        } catch (IOException | UncheckedIOException _) {
            return List.of();
        }
    }

    private static boolean shares(Path process, String namespace) {
        try {
            return Files.isSameFile(process.resolve(namespace), SELF.resolve(namespace));
        } catch (IOException _) {
            return false;
        }
    }

    private static Optional<String> value(List<String> lines, String key) {
        return lines.stream()
                .filter(line -> line.startsWith(key + "="))
                .map(line -> line.substring(key.length() + 1))
                .findFirst();
    }

    /** None if the file cannot be read: processes and links come and go. */
    private static List<String> lines(Path file) {
        if (!Files.isRegularFile(file)) {
            return List.of();
        }
        try (InputStream in = Files.newInputStream(file)) {
            return new String(in.readNBytes(FILE_LENGTH_MAX), ISO_8859_1).lines().toList();
        } catch (IOException _) {
            return List.of();
        }
    }

    private static List<Path> list(Path folder) {
        try (Stream<Path> files = Files.list(folder)) {
            return files.toList();
        } catch (IOException | UncheckedIOException _) {
            return List.of();
        }
    }
}
