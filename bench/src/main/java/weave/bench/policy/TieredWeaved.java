package weave.bench.policy;

import java.util.ArrayList;
import java.util.List;
import weave.bench.carrier.Carrier;
import weave.bench.carrier.Ends;
import weave.bench.lab.BenchException;
import weave.bench.lab.Lab;
import weave.bench.lab.Patience;
import weave.bench.lab.Side;

/**
 * Our daemons with NetworkPolicies, with or without {@link ManyTiers}.
 *
 * @param hasTiers whether the tiered policies apply too
 * @param isOutside whether the server has an outside address. With tiers only a domain name allows
 *     it, and without them an {@code ipBlock}
 */
public record TieredWeaved(
        String name, String program, List<String> flags, boolean hasTiers, boolean isOutside)
        implements Carrier {
    public static final String TIERS = "tiers";
    public static final String WITHOUT_TIERS = "no-tiers";
    public static final String BY_NAME = "by-name";
    public static final String BY_ADDRESS = "by-address";

    private static final String OUTSIDE = StubResolver.address(0).getHostAddress();
    private static final String ADDRESS_POLICY =
            """
            ---
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata: {name: outside}
            spec:
              podSelector: {}
              policyTypes: [Egress]
              egress: [{to: [{ipBlock: {cidr: %s/32}}]}]
            """
                    .formatted(OUTSIDE);

    /** The carriers with tiers. */
    public static List<Carrier> ours(String program, List<String> flags) {
        return List.of(
                new TieredWeaved(TIERS, program, flags, true, false),
                new TieredWeaved(BY_NAME, program, flags, true, true));
    }

    /** The same paths with NetworkPolicies alone. */
    public static List<Carrier> references(String program, List<String> flags) {
        return List.of(
                new TieredWeaved(WITHOUT_TIERS, program, flags, false, false),
                new TieredWeaved(BY_ADDRESS, program, flags, false, true));
    }

    @Override
    public List<String> programs() {
        return List.of(program);
    }

    @Override
    public List<String> versionCommand() {
        return List.of(program, "--version");
    }

    @Override
    public Ends up(Lab lab) {
        String further = hasTiers ? ManyTiers.yaml() : isOutside ? ADDRESS_POLICY : "";
        String yaml = new ManyPolicies(ManyTiers.POLICIES).yaml() + further;
        List<String> all = new ArrayList<>(flags);
        all.add("--policy-resolvers=" + Lab.containerIp(Side.RIGHT));
        Ends ends = GuardedWeaved.enforce(lab, name, program, all, yaml);
        ends.awaitReply(name, Patience.SOON);
        Ends measured = isOutside ? outside(ends) : ends;
        if (hasTiers) {
            if (isOutside && measured.isAnswered()) {
                throw new BenchException(name + ": " + OUTSIDE + " is allowed without a name");
            }
            StubResolver.resolveAll(ends);
        }
        return measured;
    }

    /** The right container stands in for a gateway and the server behind it. */
    private static Ends outside(Ends ends) {
        ends.right().ip("link set lo up");
        ends.right().ip("addr add " + OUTSIDE + "/32 dev lo");
        ends.left().ip("route add " + OUTSIDE + "/32 via " + ends.rightIp());
        return new Ends(ends.left(), ends.right(), ends.leftIp(), OUTSIDE);
    }
}
