package weave.bench.lab;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Two hosts that are joined by a veth pair, with a container each. All of them are network
 * namespaces.
 *
 * <pre>
 *   container 10.32.0.1                                    container 10.32.0.2
 *      eth0                                                   eth0
 *        |                                                      |
 *      box ~ whatever carries frames ~ up0 ======== up0 ~ ... ~ box
 *               host 10.99.0.1                        host 10.99.0.2
 * </pre>
 *
 * They are removed when the lab is closed, and when this program ends, for whatever reason.
 */
public final class Lab implements AutoCloseable {
    /** The name of the interface that joins a host to the other. */
    public static final String UPLINK = "up0";

    /** The name of the bridge that {@link #bridge} makes. */
    public static final String BRIDGE = "br0";

    /** Short commands that a daemon runs have ended after this time. */
    private static final Duration MOMENT = Duration.ofMillis(500);

    private static final String BOX = "box";
    private static final String CONTAINER_PREFIX = "/12";
    private static final String HOST_PREFIX = "/24";

    private static final Set<Lab> OPEN = new HashSet<>();
    private static boolean ending;

    static {
        Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(Lab::closeAll));
    }

    private final Map<Side, Namespace> hosts = new EnumMap<>(Side.class);
    private final Map<Side, Namespace> containers = new EnumMap<>(Side.class);
    private final List<Runnable> closeActions = new ArrayList<>();
    private final Path folder;
    private boolean closed;

    private Lab(Path folder) {
        this.folder = folder;
    }

    /**
     * Makes the hosts and the link between them.
     *
     * @param name what will be measured; becomes a part of the namespaces' names
     * @param underlayMtu the MTU of the link in bytes
     */
    public static Lab open(String name, int underlayMtu) {
        Lab lab;
        synchronized (OPEN) {
            if (ending) {
                throw new BenchException("interrupted");
            }
            lab = new Lab(temporaryFolder());
            OPEN.add(lab);
        }
        try {
            lab.make(name.replaceAll("[^A-Za-z0-9]", ""), underlayMtu);
            return lab;
        } catch (RuntimeException e) {
            lab.close();
            throw e;
        }
    }

    private static void closeAll() {
        List<Lab> labs;
        synchronized (OPEN) {
            ending = true;
            labs = List.copyOf(OPEN);
        }
        labs.forEach(Lab::close);
    }

    /** Synchronised with {@link #close}, which would miss what is made after it. */
    private synchronized void make(String name, int underlayMtu) {
        if (closed) {
            throw new BenchException("interrupted");
        }
        for (Side side : Side.values()) {
            hosts.put(side, Namespace.create(name + "-host" + side.number()));
            containers.put(side, Namespace.create(name + "-box" + side.number()));
        }
        String right = host(Side.RIGHT).name();
        host(Side.LEFT)
                .ip("link add " + UPLINK + " type veth peer name " + UPLINK + " netns " + right);
        for (Side side : Side.values()) {
            host(side).ip("addr add " + hostIp(side) + HOST_PREFIX + " dev " + UPLINK);
            host(side).ip("link set " + UPLINK + " mtu " + underlayMtu + " up");
        }
    }

    public Namespace host(Side side) {
        return hosts.get(side);
    }

    public Namespace container(Side side) {
        return containers.get(side);
    }

    /** Returns a host's address on the link between the hosts. */
    public static String hostIp(Side side) {
        return "10.99.0." + side.number();
    }

    /** Returns a container's address on the overlay. */
    public static String containerIp(Side side) {
        return "10.32.0." + side.number();
    }

    /** Returns a container's address on the overlay with the length of its prefix. */
    public static String containerCidr(Side side) {
        return containerIp(side) + CONTAINER_PREFIX;
    }

    /** Returns the address that {@link #addHostIpv6} gives a host. */
    public static String hostIpv6(Side side) {
        return "fd00:99::" + side.number();
    }

    /** Gives both hosts an IPv6 address on their link. */
    public void addHostIpv6() {
        for (Side side : Side.values()) {
            addIpv6(host(side), hostIpv6(side), UPLINK);
        }
    }

    /** Gives an attached container an IPv6 address, and returns it. */
    public String addContainerIpv6(Side side) {
        String ip = "fd00:32::" + side.number();
        addIpv6(container(side), ip, "eth0");
        return ip;
    }

    private static void addIpv6(Namespace namespace, String ip, String device) {
        namespace.ip("addr add " + ip + "/64 dev " + device + " nodad");
    }

    /** A folder that is deleted with the lab. */
    public Path folder() {
        return folder;
    }

    /** Returns the path of a file in the folder. Each side has its own. */
    public Path file(Side side, String name) {
        return folder.resolve(name + side.number());
    }

    /** Writes a side's file. */
    public Path write(Side side, String name, String text) {
        try {
            return Files.writeString(file(side, name), text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the last line of a side's file, to explain an error. */
    public String lastLine(Side side, String name) {
        try {
            List<String> lines = Files.readAllLines(file(side, name));
            return lines.isEmpty() ? "no output" : lines.getLast();
        } catch (IOException e) {
            return "no output";
        }
    }

    /** Makes a bridge on a host. Returns its name. */
    public String bridge(Side side) {
        host(side).ip("link add " + BRIDGE + " type bridge");
        host(side).ip("link set " + BRIDGE + " up");
        return BRIDGE;
    }

    /**
     * Joins a container to its host. Returns the name of the host's end, which is on no bridge yet.
     */
    public String attach(Side side, int mtu) {
        Namespace container = container(side);
        host(side).ip("link add " + BOX + " type veth peer name eth0 netns " + container.name());
        host(side).ip("link set " + BOX + " mtu " + mtu + " up");
        container.ip("addr add " + containerCidr(side) + " dev eth0");
        container.ip("link set eth0 mtu " + mtu + " up");
        return BOX;
    }

    /** Joins a container to a bridge on its host. */
    public void attach(Side side, String bridge, int mtu) {
        host(side).ip("link set " + attach(side, mtu) + " master " + bridge);
    }

    /** Returns the processes on the hosts, without short commands that a daemon has started. */
    public List<Long> hostPids() {
        List<Long> pids = currentPids();
        Patience.pause(MOMENT);
        pids.retainAll(currentPids());
        return pids;
    }

    /**
     * Sends a signal to processes on the hosts.
     *
     * @param name as kill(1) has it
     */
    public void signal(String name, List<Long> pids) {
        if (!pids.isEmpty()) {
            List<String> command = new ArrayList<>(List.of("kill", "-" + name));
            pids.forEach(pid -> command.add(pid.toString()));
            Commands.run(command);
        }
    }

    private List<Long> currentPids() {
        List<Long> pids = new ArrayList<>();
        hosts.values().forEach(host -> pids.addAll(host.pids()));
        return pids;
    }

    /** Registers an action that runs after the hosts' processes have ended. */
    public synchronized void onClose(Runnable action) {
        closeActions.add(action);
    }

    /** Synchronised, so that a second caller waits until the first one is done. */
    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        // Who stands still does not hear that it is to end.
        signal("CONT", currentPids());
        hosts.values().forEach(Namespace::close);
        containers.values().forEach(Namespace::close);
        closeActions.forEach(Runnable::run);
        removeFolder();
        synchronized (OPEN) {
            OPEN.remove(this);
        }
    }

    private void removeFolder() {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        } catch (IOException | UncheckedIOException e) {
            throw new BenchException("cannot remove " + folder + ": " + e.getMessage());
        }
    }

    private static Path temporaryFolder() {
        try {
            return Files.createTempDirectory(Namespace.PREFIX);
        } catch (IOException e) {
            throw new BenchException("cannot create a temporary directory: " + e.getMessage());
        }
    }
}
