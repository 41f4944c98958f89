package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertAll;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.function.Executable;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import weave.testkit.CardPair;
import weave.testkit.NetworkNamespace;
import weave.tools.cable.LossyCable;

/**
 * The hosts, containers and cables of a test, removed in reverse order after it; if it failed, what
 * the daemons said last is printed first. In a {@code PER_CLASS} test class, the tests share what
 * {@code @BeforeAll} builds. It is built anew after a test that failed, is marked {@link
 * DirtiesLab}, or left one of its daemons stopped.
 */
final class Lab
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
    /** The MTU of a cable that nobody asked anything else of. */
    static final int ETHERNET_MTU = 1500;

    /** The MTU of bridge and containers when {@code --mtu} is not given. */
    static final int CONTAINER_MTU = 1376;

    /** For tests that wait for a protocol timeout: the minute of heartbeats becomes 20 seconds. */
    static final String SHORT_TIMERS = "--time-scale=3";

    /** The address families of a host's underlay. */
    enum Stack {
        IPV4,
        IPV6,
        DUAL
    }

    private final Map<Host, Stack> stacks = new HashMap<>();
    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final List<Host> hosts = new ArrayList<>();
    private final List<String> flags;
    private Path folder;
    private boolean shared;
    private boolean dirty;

    /** The shared hosts whose daemons the next test expects; null before the first test. */
    private List<Host> running;

    private int networks;
    private int containers;

    /** One whose daemons choose their datapath themselves. */
    Lab() {
        this(List.of());
    }

    /** Every daemon has these flags, and further ones of its own. */
    private Lab(List<String> flags) {
        this.flags = flags;
    }

    /** One in which all frames go by sleeve. */
    static Lab sleeve() {
        return new Lab(List.of("--datapath=sleeve"));
    }

    /** One in which all frames go by VXLAN if they can; a kernel that cannot is an error. */
    static Lab vxlan() {
        return new Lab(List.of("--datapath=vxlan"));
    }

    /** A host with this nickname, connected to nothing yet. */
    Host host(String nickname) {
        Host host = new Host(nickname, hosts.size() + 1, folder(), flags);
        open.push(host);
        hosts.add(host);
        return host;
    }

    /** The same, which gets addresses of these families on every network and cable. */
    Host host(String nickname, Stack stack) {
        Host host = host(nickname);
        stacks.put(host, stack);
        return host;
    }

    /** A namespace that is no host of the overlay. */
    NetworkNamespace namespace(String hint) {
        NetworkNamespace namespace = NetworkNamespace.create(hint);
        open.push(namespace);
        return namespace;
    }

    /** Plugs all of them into one switch, each by a cable of this MTU; returns the switch. */
    NetworkNamespace network(int mtu, Host... members) {
        NetworkNamespace hub = namespace("hub");
        hub.ip("link add hub type bridge mcast_snooping 0");
        hub.ip("link set hub mtu " + mtu + " up");
        int network = networks++;
        for (int i = 0; i < members.length; i++) {
            String end = "port" + (i + 1);
            NetworkNamespace.join(members[i].namespace(), end, hub, end);
            assign(members[i], network, i + 1, end, mtu);
            hub.ip("link set " + end + " mtu " + mtu + " master hub");
        }
        return hub;
    }

    /** Joins two hosts directly. */
    void cable(Host left, Host right) {
        String end = "eth" + networks;
        NetworkNamespace.join(right.namespace(), end, left.namespace(), end);
        assignPair(left, right, end);
    }

    /**
     * Joins two hosts by the network cards of the kernel lab, each called {@code uplink0} there.
     */
    void cards(Host left, Host right) {
        open.push(CardPair.plug(left.namespace(), right.namespace(), "uplink0"));
        assignPair(left, right, "uplink0");
    }

    /** Joins two hosts by a cable that can lose and delay frames; undamaged at first. */
    LossyCable lossyCable(Host left, Host right) {
        String end = "eth" + networks;
        LossyCable cable = LossyCable.join(left.namespace(), right.namespace(), end);
        open.push(cable);
        assignPair(left, right, end);
        return cable;
    }

    private void assignPair(Host left, Host right, String end) {
        assign(left, networks, 1, end, ETHERNET_MTU);
        assign(right, networks, 2, end, ETHERNET_MTU);
        networks++;
    }

    private void assign(Host host, int network, int member, String end, int mtu) {
        Stack stack = stacks.getOrDefault(host, Stack.IPV4);
        if (stack != Stack.IPV6) {
            host.address(address(network, member), end, mtu);
        }
        if (stack != Stack.IPV4) {
            host.address(ipv6Address(network, member), end, mtu);
        }
    }

    /** The IPv6 counterpart of {@link #address}, as the daemon prints it. */
    static String ipv6Address(int network, int member) {
        return "fd99:" + (network + 1) + "::" + member;
    }

    /** The address number {@code member} of the network number {@code network}. */
    static String address(int network, int member) {
        return "10.99." + network + "." + member;
    }

    /** A container plugged into the host's bridge, which must exist. */
    Container container(Host host) {
        return container(host, CONTAINER_MTU);
    }

    Container container(Host host, int mtu) {
        Container container = new Container(host, ++containers, mtu);
        open.push(container);
        return container;
    }

    /** A container that the host's daemon attaches. */
    Container attached(Host host) {
        Container container = Container.attached(host, ++containers);
        open.push(container);
        return container;
    }

    /** All there are: of hosts, of containers, and of neither. */
    List<NetworkNamespace> namespaces() {
        List<NetworkNamespace> namespaces = new ArrayList<>();
        for (AutoCloseable each : open) {
            switch (each) {
                case Host host -> namespaces.add(host.namespace());
                case Container container -> namespaces.add(container.namespace());
                case NetworkNamespace namespace -> namespaces.add(namespace);
                default -> {}
            }
        }
        return namespaces;
    }

    /** A folder that goes with the lab. */
    Path folder() {
        try {
            if (folder == null) {
                folder = Files.createTempDirectory("weavetest-");
            }
            return folder;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        shared = true;
    }

    @Override
    public void beforeEach(ExtensionContext context) throws Exception {
        if (!shared) {
            return;
        }
        if (dirty || (running != null && !running.stream().allMatch(Host::answers))) {
            rebuild(context);
        }
        if (running == null) {
            running = hosts.stream().filter(Host::isRunning).toList();
        }
    }

    private void rebuild(ExtensionContext context) throws Exception {
        System.out.println("--- rebuilding the shared hosts for " + context.getDisplayName());
        try {
            invoke(AfterAll.class, HierarchyTraversalMode.BOTTOM_UP, context);
        } finally {
            close();
        }
        invoke(BeforeAll.class, HierarchyTraversalMode.TOP_DOWN, context);
    }

    private static void invoke(
            Class<? extends Annotation> phase,
            HierarchyTraversalMode order,
            ExtensionContext context) {
        for (Method method :
                AnnotationSupport.findAnnotatedMethods(
                        context.getRequiredTestClass(), phase, order)) {
            context.getExecutableInvoker().invoke(method, context.getRequiredTestInstance());
        }
    }

    @Override
    public void afterEach(ExtensionContext context) throws Exception {
        boolean failed = context.getExecutionException().isPresent();
        dirty = failed || AnnotationSupport.isAnnotated(context.getElement(), DirtiesLab.class);
        if (failed) {
            examine(context.getDisplayName());
        }
        if (!shared) {
            close();
        }
    }

    @Override
    public void afterAll(ExtensionContext context) throws Exception {
        if (context.getExecutionException().isPresent()) {
            examine(context.getDisplayName());
        }
        close();
    }

    private void examine(String test) {
        for (Host host : hosts) {
            DaemonHealth.checkResponse(host);
            System.out.println("--- " + test + " failed; " + host.nickname() + " said last:");
            host.log().stream()
                    .skip(Math.max(0, host.log().size() - 60))
                    .forEach(System.out::println);
        }
    }

    /** Closes every resource, also after one has failed to close. */
    private void close() {
        List<Executable> steps = new ArrayList<>();
        while (!open.isEmpty()) {
            steps.add(open.pop()::close);
        }
        steps.add(this::clear);
        assertAll("closing the lab", steps);
    }

    private void clear() throws IOException {
        hosts.clear();
        stacks.clear();
        running = null;
        networks = 0;
        containers = 0;
        if (folder != null) {
            DaemonHealth.checkLogs(folder);
            try (Stream<Path> files = Files.walk(folder)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
            folder = null;
        }
    }
}
