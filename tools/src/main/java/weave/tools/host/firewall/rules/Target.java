package weave.tools.host.firewall.rules;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** What a rule does with a packet that matches. */
public sealed interface Target {
    /** Whether it is a return or a goto. */
    default boolean leavesChain() {
        return this == Kind.RETURN || (this instanceof Jump jump && !jump.returns());
    }

    /**
     * @param returns false for a goto
     */
    record Jump(String chain, boolean returns) implements Target {}

    /**
     * @param operand as iptables prints it; empty in nftables
     */
    record SetMark(String operand) implements Target {}

    /**
     * @param address empty if it is not a constant
     */
    record Dnat(Optional<AddressSpan> address) implements Target {}

    /**
     * Any verdict map.
     *
     * @param verdicts returns the target for a value of the field; empty if that is unknown
     * @param form what is known of the map without a packet to look up
     */
    record VerdictMap(Field key, Function<byte[], Optional<Target>> verdicts, Target form)
            implements Target {}

    /** A verdict map that amounts to one rule per element. */
    record Branches(List<Branch> branches) implements Target {}

    record Branch(List<Match> matches, Target target) {}

    /** A verdict map whose key is the destination address, protocol and port. */
    record ServiceMap(List<Service> services) implements Target {}

    record Service(AddressSpan address, Target target) {}

    /** A verdict map whose key is a random number. */
    record RandomMap(List<Target> targets) implements Target {}

    /** Targets whose operands do not matter. */
    enum Kind implements Target {
        ACCEPT,
        RETURN,

        /** Drop or reject. */
        DROP,

        /** SNAT or masquerade. */
        SNAT,

        /** A verdict map whose key is the protocol and destination port. */
        PORT_MAP,

        /** Adds the packet's source to a set. */
        REMEMBER_SOURCE,

        /** Copies bits between the packet's mark and the connection's. */
        COPY_MARK,

        /** May take the packet out of the chain, as a queue does. */
        DIVERT,

        /** Anything else: a rule that logs or only counts, or was not understood. */
        OTHER
    }
}
