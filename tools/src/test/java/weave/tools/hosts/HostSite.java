package weave.tools.hosts;

import static weave.tools.hosts.FlowProbes.PORT;
import static weave.tools.hosts.KubeProxyRules.SERVICE_PORT;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import weave.kernel.tc.Filter;
import weave.testkit.NetworkNamespace;
import weave.tools.equivalence.Router;
import weave.tools.equivalence.Site;

/**
 * A {@link Site} on two lab hosts. Both have br_netfilter, and iptables rules in the form of
 * kube-proxy's; subclasses supply the overlay.
 */
abstract class HostSite implements Site {
    static final String RANGE = ClusterApi.RANGE;
    static final List<String> PODS = List.of("near", "hog", "router", "local", "far", "remote");
    static final List<String> SERVICES = List.of("plain", "sticky", "empty", "moving");

    private static final int NODE_PORT = 30_080;

    final Host one;
    final Host two;
    private final Lab lab;
    private final Map<String, NetworkNamespace> namespaces = new HashMap<>();
    private final Map<String, Map<String, State>> endpoints = new TreeMap<>();

    HostSite(Lab lab) {
        this.lab = lab;
        one = lab.host("node1");
        two = lab.host("node2");
        NetworkNamespace.join(one.namespace(), "eth0", two.namespace(), "eth0");
        for (Host host : hosts()) {
            namespaces.put(host.nickname(), host.namespace());
            host.address(address(host.nickname()), "eth0", Lab.ETHERNET_MTU);
            host.namespace().ip("route add default via 10.99.0.254");
            host.namespace()
                    .run(
                            "sysctl",
                            "-w",
                            "net.bridge.bridge-nf-call-iptables=1",
                            "net.ipv4.ip_forward=1",
                            "net.ipv4.icmp_ratelimit=0")
                    .orFail();
        }
        SERVICES.forEach(service -> endpoints.put(service, Map.of()));
        List.of("plain", "sticky")
                .forEach(name -> endpoints.put(name, Map.of("remote", State.READY)));
    }

    final List<Host> hosts() {
        return List.of(one, two);
    }

    /** Gives a namespace its address on the overlay of a host. */
    abstract void plug(Host host, NetworkNamespace pod, String address);

    /** The host's address on the overlay. */
    abstract String gateway(Host host);

    /** Notifies other consumers of the endpoints, such as an API server. */
    void endpointsChanged(String service, Map<String, State> now) {}

    /** Adds the pods and the rules, once the overlay runs. */
    final void populate() {
        PODS.forEach(this::createPod);
        namespaces.put("laptop", lab.namespace("laptop"));
        Router.connect(namespace("router"), namespace("laptop"));
        for (Host host : hosts()) {
            host.namespace().ip("route add " + Router.SUBNET + " via " + address("router"));
            restore(host, rules() + JUMPS);
        }
        endpoints.forEach(this::endpointsChanged);
    }

    /** Gives a pod's address to a new namespace. */
    final void createPod(String name) {
        NetworkNamespace pod = lab.namespace(name);
        namespaces.put(name, pod);
        plug(hostOf(name), pod, address(name));
        pod.ip("route add default via " + gateway(hostOf(name)));
        pod.run("sysctl", "-w", "net.ipv4.icmp_ratelimit=0").orFail();
    }

    final Host hostOf(String pod) {
        return PODS.indexOf(pod) < PODS.indexOf("far") ? one : two;
    }

    @Override
    public final NetworkNamespace namespace(String name) {
        return namespaces.get(name);
    }

    @Override
    public final String address(String name) {
        return switch (name) {
            case "node1" -> "10.99.0.1";
            case "node2" -> "10.99.0.2";
            case "laptop" -> Router.CLIENT;
            default -> "10.64.7." + (PODS.indexOf(name) + 1);
        };
    }

    static String clusterIp(String service) {
        return "10.96.0." + (SERVICES.indexOf(service) + 10);
    }

    @Override
    public final InetSocketAddress service(String name) {
        return new InetSocketAddress(InetAddress.ofLiteral(clusterIp(name)), SERVICE_PORT);
    }

    @Override
    public final SortedMap<String, InetSocketAddress> otherRoutes() {
        SortedMap<String, InetSocketAddress> routes = new TreeMap<>();
        for (Host host : hosts()) {
            InetAddress node = InetAddress.ofLiteral(host.address());
            routes.put(host.nickname() + "'s NodePort", new InetSocketAddress(node, NODE_PORT));
        }
        return routes;
    }

    /** As kube-proxy does, it deletes the UDP flows of backends that no longer serve. */
    @Override
    public final void setEndpoints(Map<String, State> now) {
        Map<String, State> before = endpoints.put("moving", now);
        endpointsChanged("moving", now);
        for (Host host : hosts()) {
            restore(host, rules());
            for (String gone : before.keySet()) {
                if (!now.containsKey(gone)) {
                    String filter = "-p udp -d " + clusterIp("moving") + " -r " + address(gone);
                    // It fails if there is no such flow.
                    host.namespace().run(("conntrack -D " + filter).split(" "));
                }
            }
        }
    }

    @Override
    public final void setFilter(Filter filter) {
        two.namespace().run("nft", filter.script(address("remote"))).orFail();
    }

    private static void restore(Host host, String rules) {
        host.namespace()
                .run("sh", "-c", "printf %s \"$0\" | iptables-restore -w --noflush", rules)
                .orFail();
    }

    private static final String JUMPS =
            """
            *filter
            -A FORWARD -m conntrack --ctstate NEW \
            -m comment --comment "kubernetes service portals" -j KUBE-SERVICES
            COMMIT
            *nat
            -I PREROUTING -j KUBE-SERVICES
            -I OUTPUT -j KUBE-SERVICES
            -I POSTROUTING -m mark --mark 0x4000/0x4000 -j MASQUERADE
            COMMIT
            """;

    private String rules() {
        StringBuilder filter = new StringBuilder("*filter\n:KUBE-SERVICES - [0:0]\n");
        StringBuilder chains = new StringBuilder("*nat\n:KUBE-SERVICES - [0:0]\n");
        chains.append(":KUBE-MARK-MASQ - [0:0]\n");
        StringBuilder nat = new StringBuilder("-A KUBE-MARK-MASQ -j MARK --or-mark 0x4000\n");
        for (String protocol : List.of("tcp", "udp")) {
            endpoints.forEach((service, all) -> {
                String chain = "KUBE-SVC-" + service + "-" + protocol;
                String match =
                        "-d %s -p %s --dport %d -m comment --comment \"shop/%s"
                                .formatted(clusterIp(service), protocol, SERVICE_PORT, service);
                chains.append(":" + chain + " - [0:0]\n");
                if (all.isEmpty()) {
                    filter.append("-A KUBE-SERVICES " + match + " has no endpoints\" -j REJECT\n");
                } else {
                    nat.append(serviceRules(chain, match + " cluster IP\"", protocol, all));
                }
            });
            String nodePort =
                    "-A KUBE-SERVICES -m addrtype --dst-type LOCAL -p %s --dport %d -j "
                            .formatted(protocol, NODE_PORT);
            nat.append(
                    nodePort + "KUBE-MARK-MASQ\n" + nodePort + "KUBE-SVC-plain-" + protocol + "\n");
        }
        return filter + "COMMIT\n" + chains + nat + "COMMIT\n";
    }

    private String serviceRules(
            String chain, String match, String protocol, Map<String, State> all) {
        String backend = Collections.min(all.entrySet(), Map.Entry.comparingByValue()).getKey();
        return """
        -A KUBE-SERVICES %2$s -j %1$s
        -A %1$s ! -s %3$s %2$s -j KUBE-MARK-MASQ
        -A %1$s -p %4$s -j DNAT --to-destination %5$s:%6$d
        """
                .formatted(chain, match, RANGE, protocol, address(backend), PORT);
    }
}
