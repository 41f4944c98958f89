package weave.bench.goals;

import static weave.bench.goals.Goal.added;
import static weave.bench.goals.Goal.figure;
import static weave.bench.goals.Goal.ratio;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import weave.bench.macs.MacRace;
import weave.bench.policy.TieredWeaved;
import weave.bench.traffic.ServiceProbe;
import weave.bench.xdp.XdpRace;

/** The goals in the order of the table, and the names of the carriers that they compare. */
final class Wanted {
    static final String PLAIN = "plain";
    static final String SEALED = "sealed";
    static final String BOXES = "secretbox";
    static final String FAST = "vxlan";
    static final String VXLAN = "kernel-vxlan";
    static final String PUMP = "c-pump";
    static final String OVS = "ovs-userspace-tso";
    static final String WIREGUARD = "wireguard-go";
    static final String FASTD = "fastd-crypt";
    static final String FAST_NODE = "vxlan-node";
    static final String VXLAN_NODE = "kernel-vxlan-node";
    static final String MANY_SERVICES = "services-5000";
    static final String ONE_SERVICE = "services-1";
    static final String KUBE_PROXY = "kube-proxy-5000";
    static final String ROUTED = "direct";
    static final String ROUTED_NODE = "direct-node";
    static final String LINK = "raw-veth";
    static final String LINK_NODE = "raw-veth-node";
    static final String FAST_IPV6 = "vxlan-ipv6";
    static final String PLAIN_IPV6 = "plain-ipv6";

    static final String WITHOUT_FLOWS = "vxlan-no-flows";
    static final String ONE_LANE = "sealed-one-lane";
    static final String LIMITED = "sealed-limited";
    static final String LIMITED_ONE_LANE = "sealed-limited-one-lane";

    /** The ids of goals that were met, and whose place a stronger goal has taken. */
    static final Set<String> REPLACED =
            Set.of(
                    // By sleeve-c and encrypted-wireguard.
                    "sleeve-ovs",
                    "secretbox-fastd",
                    "encrypted-cpu",
                    // By direct-node-link, failover-drop, xdp-l2fwd and sleeve-heap.
                    "direct-node-vxlan",
                    "failover-down",
                    "xdp-rxdrop",
                    "xdp-txonly",
                    "engine-heap");

    /** The speed of sleeve, with which the performance page opens. */
    static final List<Goal> SPEED =
            List.of(
                    Goal.atLeast(
                                    "sleeve-c",
                                    "in clear, 1 TCP stream, against a pump in C",
                                    1.0,
                                    1.15,
                                    ratio("tcp", PLAIN, PUMP))
                            .titled(
                                    "Unencrypted sleeve against the same datagrams in C: one TCP"
                                            + " stream"),
                    Goal.atLeast(
                                    "sleeve-vxlan",
                                    "in clear, 1 TCP stream, against kernel VXLAN + bridge",
                                    0.52,
                                    0.70,
                                    ratio("tcp", PLAIN, VXLAN))
                            .titled("Unencrypted sleeve against kernel VXLAN: one TCP stream"),
                    Goal.atMost(
                                    "sleeve-latency",
                                    "in clear, one-way p50, against kernel VXLAN",
                                    1.4,
                                    1.2,

                                    // Corrected for coordinated omission, the p50 of both would
                                    // show the machine's stalls, and the ratio would tend to 1.
                                    ratio("latency-typical", PLAIN, VXLAN))
                            .titled("Unencrypted sleeve against kernel VXLAN: one-way p50 latency"),
                    Goal.atLeast(
                                    "encrypted-wireguard",
                                    "encrypted, 1 TCP stream, against wireguard-go",
                                    2.3,
                                    3,
                                    ratio("tcp", SEALED, WIREGUARD))
                            .titled("Encrypted sleeve against wireguard-go: one TCP stream"));

    /** The speed on hosts that have a Kubernetes node's rules. */
    static final List<Goal> KUBERNETES =
            List.of(
                    Goal.atLeast(
                            "node-tcp",
                            "Kubernetes node, 1 TCP stream, against VXLAN with the same rules",
                            1.2,
                            1.4,
                            ratio("tcp", FAST_NODE, VXLAN_NODE)),
                    Goal.atLeast(
                            "services-iptables",
                            "5,000 services, new connections, against kube-proxy's iptables mode",
                            2,
                            3,
                            ratio(ServiceProbe.NAME, MANY_SERVICES, KUBE_PROXY)),
                    Goal.atLeast(
                            "services-scale",
                            "5,000 services, new connections, against one service",
                            0.95,
                            1.0,
                            ratio(ServiceProbe.NAME, MANY_SERVICES, ONE_SERVICE)));

    /** The speed of direct routing, without and with a Kubernetes node's rules on all hosts. */
    static final List<Goal> DIRECT =
            List.of(
                    Goal.atLeast(
                            "direct-link",
                            "direct routing, 1 TCP stream, against the bare link",
                            0.92,
                            1.0,
                            ratio("tcp", ROUTED, LINK)),
                    Goal.atLeast(
                            "direct-vxlan",
                            "direct routing, 1 TCP stream, against kernel VXLAN + bridge",
                            1.3,
                            1.4,
                            ratio("tcp", ROUTED, VXLAN)),
                    Goal.atLeast(
                            "direct-node-link",
                            "direct routing on a node, 1 TCP stream, against the bare link",
                            0.92,
                            1.0,
                            ratio("tcp", ROUTED_NODE, LINK_NODE)),
                    Goal.atLeast(
                            "direct-node-vxlan",
                            "direct routing on a node, 1 TCP stream, against kernel VXLAN + bridge",
                            1.3,
                            1.4,
                            ratio("tcp", ROUTED_NODE, VXLAN_NODE)));

    /** The speed with IPv6 in the containers and on the underlay. */
    static final List<Goal> IPV6 =
            List.of(
                    Goal.atLeast(
                            "ipv6-fastdp",
                            "VXLAN datapath, 1 TCP stream, IPv6 against IPv4",
                            0.9,
                            0.95,
                            ratio("tcp", FAST_IPV6, FAST)),
                    Goal.atLeast(
                            "ipv6-sleeve",
                            "unencrypted sleeve, 1 TCP stream, IPv6 against IPv4",
                            0.9,
                            0.95,
                            ratio("tcp", PLAIN_IPV6, PLAIN)));

    /** Encrypted sleeve against itself with {@code --lanes=off}. */
    static final List<Goal> LANES =
            List.of(
                    Goal.atLeast(
                            "lanes-limited",
                            "lanes, 16 TCP streams at 500 Mbit/s for each UDP flow, against one"
                                    + " lane",
                            3,
                            6,
                            ratio("tcp-16", LIMITED, LIMITED_ONE_LANE)),
                    Goal.atLeast(
                            "lanes-tcp",
                            "lanes, 1 TCP stream, against one lane",
                            0.97,
                            1.0,
                            ratio("tcp", SEALED, ONE_LANE)));

    /** 100 tiered policies with 1,000 domain names, against NetworkPolicies alone. */
    static final List<Goal> TIERS =
            List.of(
                    Goal.atLeast(
                            "tiers-connections",
                            "100 tiered policies, new connections, against NetworkPolicy alone",
                            0.9,
                            0.97,
                            ratio("connections", TieredWeaved.TIERS, TieredWeaved.WITHOUT_TIERS)),
                    Goal.atLeast(
                            "tiers-names",
                            "1,000 domain names, new connections by name, against an ipBlock",
                            0.9,
                            0.97,
                            ratio("connections", TieredWeaved.BY_NAME, TieredWeaved.BY_ADDRESS)));

    private static final List<Goal> OTHERS =
            List.of(
                    Goal.atLeast(
                            "flows-tcp",
                            "VXLAN datapath, 1 TCP stream, against the same without flows",
                            0.97,
                            0.99,
                            ratio("tcp", FAST, WITHOUT_FLOWS)),
                    Goal.atMost(
                            "sleeve-cpu",
                            "in clear, CPU s/GB of TCP, against kernel VXLAN + bridge",
                            2.0,
                            1.7,
                            ratio("tcp-cpu", PLAIN, VXLAN)),
                    Goal.atLeast(
                            "sleeve-ovs",
                            "in clear, 1 TCP stream, against OVS user space, VXLAN, TSO on",
                            5,
                            8,
                            ratio("tcp", PLAIN, OVS)),
                    Goal.atLeast(
                            "encrypted-vxlan",
                            "encrypted, 1 TCP stream, against kernel VXLAN + bridge",
                            0.42,
                            0.50,
                            ratio("tcp", SEALED, VXLAN)),
                    Goal.atMost(
                            "encrypted-cpu",
                            "encrypted, CPU s/GB beyond those in clear, against the JDK's cipher"
                                    + " alone",
                            1.3,
                            1.1,
                            added("tcp-cpu", SEALED, PLAIN, CipherProbe.CPU.name())),
                    Goal.atLeast(
                            "secretbox-fastd",
                            "secretbox, 1 TCP stream, against fastd salsa2012+umac",
                            1.5,
                            3,
                            ratio("tcp", BOXES, FASTD)),
                    Goal.atLeast(
                            "sleeve-udp",
                            "in clear, UDP of 64 B received, against kernel VXLAN",
                            1.3,
                            1.5,
                            ratio("udp-64", PLAIN, VXLAN)),
                    Goal.atMost(
                            "sleeve-loaded",
                            "in clear, one-way p99.9 under 50 % load, against kernel VXLAN",
                            4,
                            2,
                            ratio("loaded-p99.9", PLAIN, VXLAN)),
                    Goal.atLeast(
                            "fastdp-tcp",
                            "VXLAN datapath, 1 TCP stream, against VXLAN made by hand",
                            1.04,
                            1.1,
                            ratio("tcp", FAST, VXLAN)),
                    Goal.atLeast(
                            "fastdp-tcp-8",
                            "VXLAN datapath, 8 TCP streams, against VXLAN made by hand",
                            1.0,
                            1.04,
                            ratio("tcp-8", FAST, VXLAN)),
                    Goal.atLeast(
                            "fastdp-udp",
                            "VXLAN datapath, UDP of 64 B received, against VXLAN made by hand",
                            1.05,
                            1.10,
                            ratio("udp-64", FAST, VXLAN)),
                    Goal.atMost(
                            "fastdp-latency",
                            "VXLAN datapath, one-way p50, against VXLAN made by hand",
                            0.97,
                            0.93,
                            ratio("latency-p50", FAST, VXLAN)),
                    Goal.atMost(
                            "fastdp-cpu",
                            "VXLAN datapath, CPU s/GB of TCP, against VXLAN made by hand",
                            0.97,
                            0.92,
                            ratio("tcp-cpu", FAST, VXLAN)),
                    Goal.atLeast(
                            "fastdp-macs",
                            "VXLAN datapath, 10,000 MACs told to the kernel, against bridge -batch",
                            3,
                            10,
                            ratio(MacRace.METRIC, MacRace.REFERENCE, FAST)),
                    Goal.atMost(
                                    "failover-drop",
                                    "VXLAN datapath, UDP 6784 dropped: no answer for, at worst",
                                    1000,
                                    750,
                                    figure("failover-drop", FAST, "ms"))
                            .inEveryRound(),
                    Goal.atMost(
                                    "failover-down",
                                    "VXLAN datapath, device set down: no answer for, at worst",
                                    1000,
                                    750,
                                    figure("failover-down", FAST, "ms"))
                            .inEveryRound(),
                    Goal.atLeast(
                            "xdp-rxdrop",
                            "AF_XDP on veth, received and dropped, against a loop in C",
                            0.95,
                            1.0,
                            ratio("rxdrop", XdpRace.OURS, XdpRace.REFERENCE)),
                    Goal.atLeast(
                            "xdp-txonly",
                            "AF_XDP on veth, sent, against a loop in C",
                            0.95,
                            1.0,
                            ratio("txonly", XdpRace.OURS, XdpRace.REFERENCE)),
                    Goal.atLeast(
                            "xdp-l2fwd",
                            "AF_XDP on veth, sent back, against a loop in C",
                            0.95,
                            1.0,
                            ratio("l2fwd", XdpRace.OURS, XdpRace.REFERENCE)),
                    Goal.atMost(
                            "engine-heap",
                            "heap per frame, in clear, engine in memory",
                            0,
                            0,
                            figure(EngineProbe.HEAP.name(), PLAIN, "B")),
                    Goal.atMost(
                            "sleeve-heap",
                            "heap per frame, in clear, dataplane of the daemons under UDP of 64 B",
                            0,
                            0,
                            figure("udp-64-heap", PLAIN, "B")),
                    Goal.atMost(
                            "sleeve-idle",
                            "CPU of an idle connected daemon, in user space alone",
                            0.2,
                            0.1,
                            figure("idle-cpu", PLAIN, "% of a core")),
                    Goal.atMost(
                            "fastdp-idle",
                            "CPU of an idle connected daemon, VXLAN datapath",
                            0.2,
                            0.1,
                            figure("idle-cpu", FAST, "% of a core")),
                    Goal.atLeast(
                            "engine-rate",
                            "engine in memory, 64 B, on one core",
                            10,
                            20,
                            figure(EngineProbe.RATE.name(), PLAIN, "M frames/s")));

    static final List<Goal> GOALS =
            Stream.of(
                            SPEED,
                            DefaultsGoals.GOALS,
                            KUBERNETES,
                            DIRECT,
                            BigTcpGoals.GOALS,
                            LANES,
                            IPV6,
                            TIERS,
                            OTHERS)
                    .flatMap(List::stream)
                    .toList();

    private Wanted() {}
}
