package weave.bench.goals;

import static weave.bench.goals.Goal.ratio;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import weave.bench.carrier.BigTcp;
import weave.bench.carrier.Carrier;
import weave.bench.carrier.KernelVxlan;
import weave.bench.carrier.RawVeth;
import weave.bench.carrier.TunedLink;

/**
 * The goals of BIG TCP, and their carriers. Each path has three: against its untuned reference,
 * against that with the same limits, and against it on a link that carries single frames.
 */
final class BigTcpGoals {
    /**
     * A path of weaved.
     *
     * @param reference the carrier that the other goals also use
     * @param plain makes that carrier, without a node's rules
     * @param target against the untuned reference
     * @param level the target against a reference with the same limits or link
     */
    record Path(
            String name,
            String text,
            String reference,
            String referenceText,
            Carrier plain,
            double target,
            double level) {
        String own() {
            return "big-" + name;
        }

        private Stream<Goal> goals() {
            String subject = "BIG TCP, " + text + ", 1 TCP stream, against ";
            return Stream.of(
                    Goal.atLeast(
                            own(),
                            subject + "untuned " + referenceText,
                            target,
                            target + 0.1,
                            ratio("tcp", own(), reference)),
                    Goal.atLeast(
                            own() + "-tuned",
                            subject + referenceText + " with the same limits",
                            level,
                            level + 0.05,
                            ratio("tcp", own(), reference + TUNED)),
                    Goal.atLeast(
                            own() + WIRE,
                            subject + referenceText + ", both on a wire link",
                            level,
                            level + 0.05,
                            ratio("tcp", own() + WIRE, reference + WIRE)));
        }

        /**
         * @param weaved makes the daemons, with {@link BigTcp#FLAG}, from the carrier's name
         */
        List<Carrier> ours(Function<String, Carrier> weaved) {
            return List.of(
                    BigTcp.ofWeaved(weaved.apply(own())),
                    TunedLink.wire(own() + WIRE, BigTcp.ofWeaved(weaved.apply(own() + WIRE))));
        }

        List<Carrier> references() {
            return List.of(
                    BigTcp.ofReference(reference + TUNED, plain),
                    TunedLink.wire(reference + WIRE, plain));
        }
    }

    private static final String TUNED = "-big";
    private static final String WIRE = "-wire";

    static final Path VXLAN =
            new Path(
                    "vxlan", "VXLAN datapath", Wanted.VXLAN, "VXLAN", new KernelVxlan(), 1.5, 0.97);
    static final Path NODE =
            new Path(
                    "node",
                    "Kubernetes node",
                    Wanted.VXLAN_NODE,
                    "VXLAN",
                    new KernelVxlan(),
                    1.8,
                    0.97);
    static final Path DIRECT =
            new Path("direct", "direct routing", Wanted.LINK, "bare link", new RawVeth(), 1.1, 0.9);

    static final List<Goal> GOALS = Stream.of(VXLAN, NODE, DIRECT).flatMap(Path::goals).toList();

    private BigTcpGoals() {}
}
