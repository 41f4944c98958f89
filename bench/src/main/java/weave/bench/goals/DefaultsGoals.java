package weave.bench.goals;

import static weave.bench.goals.Goal.ratio;

import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;
import weave.bench.carrier.Carrier;
import weave.bench.carrier.KernelVxlan;
import weave.bench.carrier.TunedLink;
import weave.bench.carrier.Weaved;
import weave.bench.kubernetes.NodeProfile;
import weave.core.fastdp.FastMtu;

/** The goals of a new installation, on links that differ from the plain veth pair. */
final class DefaultsGoals {
    /**
     * What the package writes for a new installation, except {@code --configure-firewall}, which
     * would change this machine's own firewall.
     */
    static final List<String> FLAGS =
            List.of(
                    "--mtu=auto",
                    "--encrypted-datapath=auto",
                    "--http-read-only",
                    "--refuse-container-peers",
                    "--min-protocol-version=2",
                    "--address-annotations=range",
                    "--strict-sources",
                    "--restrict-rmpeer",
                    "--dns-listen-address=bridges");

    private static final String KERNEL = "default";
    private static final String SLEEVE = "default-sleeve";
    private static final String JUMBO = "-jumbo";
    private static final String SEALED_JUMBO = "default-sealed-jumbo";
    private static final String NO_BYPASS = "-no-bypass";
    private static final String NO_GRO = "-no-gro";
    private static final String ECMP = "-ecmp";

    /** What {@code auto} chooses on a link of 1500 bytes. */
    private static final int SAME_MTU = FastMtu.automatic(1500, false);

    static final List<Goal> GOALS =
            List.of(
                    against("tcp", KERNEL, "1 TCP stream", 0.97),
                    against("udp-64", KERNEL, "UDP of 64 B received", 1.05),
                    latency(KERNEL, "one-way p50", "latency-p50", 0.97),
                    against("tcp", SLEEVE, "sleeve, 1 TCP stream", 0.52),
                    against("udp-64", SLEEVE, "sleeve, UDP of 64 B received", 1.3),
                    latency(SLEEVE, "sleeve, one-way p50", "latency-typical", 1.4),
                    onLink(KERNEL + JUMBO, JUMBO, "tcp", "jumbo frames, 1 TCP stream", 0.97),
                    onLink(SEALED_JUMBO, JUMBO, "tcp", "jumbo frames, encrypted sleeve", 0.54),
                    onLink(KERNEL + NO_BYPASS, NO_BYPASS, "tcp", "a node without bypass", 0.97),
                    onLink(KERNEL + NO_GRO, NO_GRO, "tcp", "no GRO, 1 TCP stream", 0.9),
                    onLink(KERNEL + ECMP, ECMP, "tcp-16", "two ECMP uplinks, 16 streams", 0.9));

    private DefaultsGoals() {}

    private static Goal against(String metric, String own, String text, double target) {
        return Goal.atLeast(
                own + "-" + metric,
                describe(text),
                target,
                target + 0.05,
                ratio(metric, own, Wanted.VXLAN));
    }

    private static Goal latency(String own, String text, String metric, double target) {
        return Goal.atMost(
                own + "-latency",
                describe(text),
                target,
                target - 0.05,
                ratio(metric, own, Wanted.VXLAN));
    }

    private static Goal onLink(String own, String link, String metric, String text, double target) {
        return Goal.atLeast(
                own,
                describe(text),
                target,
                target + 0.05,
                ratio(metric, own, Wanted.VXLAN + link));
    }

    private static String describe(String text) {
        return "new installation, " + text + ", against kernel VXLAN";
    }

    /**
     * @param flags further flags for all daemons
     */
    static List<Carrier> ours(String program, List<String> flags) {
        List<String> kernel = with(flags);
        List<String> sleeve = with(flags, "--datapath=sleeve");
        List<String> sealed = with(flags, "--datapath=sleeve", "--password=wh4tever");
        return List.of(
                Weaved.fast(KERNEL, program, kernel),
                new Weaved(SLEEVE, program, sleeve),
                TunedLink.jumbo(KERNEL + JUMBO, Weaved.fast(KERNEL + JUMBO, program, kernel)),
                TunedLink.jumbo(SEALED_JUMBO, new Weaved(SEALED_JUMBO, program, sealed)),
                TunedLink.withoutGro(
                        KERNEL + NO_GRO, Weaved.fast(KERNEL + NO_GRO, program, kernel)),
                TunedLink.multipath(KERNEL + ECMP, Weaved.fast(KERNEL + ECMP, program, kernel)));
    }

    static List<Carrier> references() {
        return List.of(
                TunedLink.jumbo(Wanted.VXLAN + JUMBO, new KernelVxlan()),
                TunedLink.withoutGro(Wanted.VXLAN + NO_GRO, withSameMtu()),
                TunedLink.multipath(Wanted.VXLAN + ECMP, withSameMtu()));
    }

    static Carrier ourNode(String program, List<String> flags) {
        return new NodeProfile(
                Weaved.fast(KERNEL + NO_BYPASS, program, with(flags, "--no-bypass")));
    }

    static Carrier referenceNode() {
        return new NodeProfile(Wanted.VXLAN + NO_BYPASS, withSameMtu());
    }

    private static Carrier withSameMtu() {
        return new KernelVxlan(OptionalInt.of(SAME_MTU));
    }

    private static List<String> with(List<String> flags, String... further) {
        return Stream.of(FLAGS, flags, List.of(further)).flatMap(List::stream).toList();
    }
}
