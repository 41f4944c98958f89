package weave.tools.host.firewall.analysis;

import java.util.Objects;

/** A rule or policy that a bypass would defeat, and the packets for which it would. */
public final class Obstacle {
    /** Whose rule it is. */
    public enum Kind {
        /** Of weaved, Docker or kube-proxy, or for the host's own or loopback addresses. */
        STANDARD,

        /** kube-proxy's own rule that marks pods' connections for SNAT. */
        MASQUERADE,

        OTHER
    }

    private final String chain;
    private final String rule;
    private final Kind kind;
    private final Region region;

    Obstacle(String chain, String rule, Kind kind, Region region) {
        this.chain = chain;
        this.rule = rule;
        this.kind = kind;
        this.region = region;
    }

    static Obstacle in(String chain, String rule) {
        return new Obstacle(chain, rule, Kind.OTHER, Region.ALL);
    }

    /** The chain that holds the rule. */
    public String chain() {
        return chain;
    }

    /** For the operator; other programs choose its characters and its length. */
    public String rule() {
        return rule;
    }

    public Kind kind() {
        return kind;
    }

    /** Whether no address narrows it. */
    public boolean isUnconditional() {
        return region.equals(Region.ALL);
    }

    Region region() {
        return region;
    }

    /** The same for a rule that only these packets reach. */
    Obstacle within(Region reached) {
        return kind == Kind.MASQUERADE
                ? this
                : new Obstacle(chain, rule, kind, region.intersect(reached));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Obstacle that
                && chain.equals(that.chain)
                && rule.equals(that.rule)
                && kind == that.kind
                && region.equals(that.region);
    }

    @Override
    public int hashCode() {
        return Objects.hash(chain, rule, region);
    }

    @Override
    public String toString() {
        return chain + ": " + rule;
    }
}
