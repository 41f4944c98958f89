package weave.tools.host.firewall;

import static weave.tools.host.firewall.PortRules.DNAT;
import static weave.tools.host.firewall.PortRules.MASQUERADE;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import weave.gossip.mesh.AddressText;
import weave.tools.host.InterfaceSettings;
import weave.tools.host.monitor.HostSnapshot;
import weave.tools.host.monitor.HostState;
import weave.tools.support.AtomicFile;
import weave.tools.support.FileTrouble;

/**
 * Forwards ports of the host to containers, for Podman's {@code --publish}: netavark leaves that to
 * the plugin. The rules exist only while a port is published. They are saved under {@code /run}, so
 * that the next daemon maintains them. Thread-safe.
 */
public final class PublishedPorts {
    private static final Logger LOG = System.getLogger("weaved.host");

    private final String bridge;
    private final Path file;
    private final HostState host;
    private final Map<IpFamily, RuleKeeper> keepers = new EnumMap<>(IpFamily.class);

    /** The families of which the kernel may have rules. */
    private final Set<IpFamily> installed = EnumSet.noneOf(IpFamily.class);

    /** Like the lines of the file: the name of a container's port, a chain, and a rule. */
    private volatile List<String> entries = List.of();

    /** Whether the kernel's rules may differ from the entries. */
    private boolean isStale;

    /**
     * One published port.
     *
     * @param protocol {@code tcp}, {@code udp} or {@code sctp}
     * @param hostAddress empty or the wildcard address for all of the host's
     */
    public record Mapping(
            String protocol, Optional<InetAddress> hostAddress, int hostPort, int containerPort) {
        /**
         * Whether it can lead to this address of a container. The kernel cannot forward from ::1.
         */
        public boolean appliesTo(InetAddress container) {
            return hostAddress.stream()
                    .allMatch(host ->
                            IpFamily.of(host) == IpFamily.of(container)
                                    && (host instanceof Inet4Address || !host.isLoopbackAddress()));
        }
    }

    /** Loads what an earlier daemon of this bridge has published. */
    PublishedPorts(HostState host, String bridge, Supplier<Optional<Iptables>> programs) {
        this.host = host;
        this.bridge = bridge;
        for (IpFamily family : IpFamily.values()) {
            keepers.put(
                    family, new RuleKeeper(host, NftTable.Kind.PORTS, family, bridge, programs));
        }
        this.file = Path.of("/run/weave/published-ports-" + bridge);
        if (Files.exists(file)) {
            isStale = true;
            try {
                installed.add(IpFamily.IPV4);
                entries = Files.readAllLines(file);
                installed.addAll(families());
            } catch (IOException e) {
                LOG.log(Level.WARNING, "cannot read " + file + ": " + FileTrouble.reason(e));
            }
        }
    }

    /**
     * @param port the name of the host's end of the container's veth pair
     * @throws FirewallException if the rules cannot be installed; {@link #withdraw} them then
     */
    public synchronized void publish(String port, InetAddress container, List<Mapping> mappings) {
        List<Mapping> applicable =
                mappings.stream().filter(one -> one.appliesTo(container)).toList();
        if (applicable.isEmpty()) {
            return;
        }
        IpFamily family = IpFamily.of(container);
        List<String> all = new ArrayList<>(entries);
        for (Mapping mapping : applicable) {
            all.add(
                    "%1$s %2$s %3$s-p %4$s -m %4$s --dport %5$s -j DNAT --to-destination %6$s"
                            .formatted(
                                    port,
                                    key(family, DNAT),
                                    mapping.hostAddress
                                            .filter(host -> !host.isAnyLocalAddress())
                                            .map(host -> "-d " + IpFamily.hostPrefix(host) + " ")
                                            .orElse(""),
                                    mapping.protocol,
                                    mapping.hostPort,
                                    AddressText.of(container, mapping.containerPort)));
        }
        all.add(
                "%s %s -d %s -m conntrack --ctstate DNAT -j MASQUERADE"
                        .formatted(port, key(family, MASQUERADE), IpFamily.hostPrefix(container)));
        entries = all;
        apply();
    }

    /**
     * Removes a container's rules. A failure is retried. Does not block if the container has none.
     */
    public void withdraw(String port) {
        if (entries.stream().anyMatch(entry -> portOf(entry).equals(port))) {
            synchronized (this) {
                retain(name -> !name.equals(port));
                maintain();
            }
        }
    }

    /** Removes the rules of containers that are gone, and restores rules that others removed. */
    synchronized void maintain() {
        if (!entries.isEmpty() || isStale) {
            // Both families are updated together, so one keeper has the trouble.
            keepers.get(IpFamily.IPV4)
                    .attempt(Level.WARNING, () -> "cannot update published ports", this::repair);
        }
    }

    private void repair() {
        HostSnapshot now = host.snapshot();
        retain(port -> now.link(port).isPresent());
        if (isStale
                || installed.stream().anyMatch(one -> keepers.get(one).isOutdated(wanted(one)))) {
            apply();
        } else {
            // A recreated bridge has lost the setting.
            setRouteLocalnet(installed.contains(IpFamily.IPV4));
        }
    }

    /** Why the last {@link #maintain} failed. Does not block. */
    public Optional<String> failure() {
        return keepers.get(IpFamily.IPV4).trouble();
    }

    /** Removes all rules, for a reset. */
    synchronized void clear() {
        retain(_ -> false);
        maintain();
    }

    private void retain(Predicate<String> port) {
        List<String> remaining =
                entries.stream().filter(entry -> port.test(portOf(entry))).toList();
        isStale |= remaining.size() != entries.size();
        entries = remaining;
    }

    private void apply() {
        isStale = true;
        try {
            List<IpFamily> wanted = families();
            List.copyOf(installed).stream()
                    .filter(family -> !wanted.contains(family))
                    .forEach(this::uninstall);
            if (entries.isEmpty()) {
                Files.deleteIfExists(file);
            } else {
                wanted.forEach(family -> keepers.get(family).select());
                AtomicFile.replace(file, next -> Files.write(next, entries));
                wanted.forEach(this::install);
                setRouteLocalnet(installed.contains(IpFamily.IPV4));
            }
        } catch (IOException e) {
            throw new FirewallException("cannot write " + file + ": " + FileTrouble.reason(e));
        }
        isStale = false;
    }

    private List<IpFamily> families() {
        return Stream.of(IpFamily.values())
                .filter(family -> !rules(family, DNAT).isEmpty())
                .toList();
    }

    private void install(IpFamily family) {
        installed.add(family);
        keepers.get(family).write(wanted(family));
        keepers.get(family).dropObsolete();
    }

    private void uninstall(IpFamily family) {
        if (family == IpFamily.IPV4) {
            setRouteLocalnet(false);
        }
        keepers.get(family)
                .remove(iptables ->
                        wanted(family).tables().stream()
                                .flatMap(table -> iptables.remove(table).stream())
                                .toList());
        installed.remove(family);
    }

    private void setRouteLocalnet(boolean isOn) {
        // In a container /proc/sys is often read-only. The host's other addresses still work.
        InterfaceSettings.setRouteLocalnet(bridge, isOn);
    }

    private PortRules wanted(IpFamily family) {
        return new PortRules(family, bridge, rules(family, DNAT), rules(family, MASQUERADE));
    }

    /** A chain in the saved entries. Daemons without IPv6 skip the names that they do not know. */
    private static String key(IpFamily family, String chain) {
        return family == IpFamily.IPV4 ? chain : chain + "6";
    }

    private List<String> rules(IpFamily family, String chain) {
        return entries.stream()
                .map(entry -> entry.split(" ", 3))
                .filter(fields -> fields.length == 3 && fields[1].equals(key(family, chain)))
                .map(fields -> fields[2])
                .toList();
    }

    private static String portOf(String entry) {
        return entry.split(" ", 2)[0];
    }
}
