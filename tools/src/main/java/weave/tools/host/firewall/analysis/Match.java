package weave.tools.host.firewall.analysis;

import java.util.List;

/** One condition of a rule. */
sealed interface Match {
    /** The source address or input interface; the destination address or output interface. */
    enum Side {
        SOURCE,
        DESTINATION
    }

    record Address(Side side, boolean isNegated, List<AddressSpan> spans) implements Match {}

    /**
     * @param isPrefix whether the name is followed by a wildcard
     */
    record Device(Side side, boolean isNegated, String name, boolean isPrefix) implements Match {
        boolean holdsFor(String device) {
            return (isPrefix ? device.startsWith(name) : device.equals(name)) != isNegated;
        }
    }

    /** A test of the packet mark. */
    record Mark(boolean holdsIfUnmarked) implements Match {}

    /** Conditions whose operands do not matter. */
    enum Kind implements Match {
        PROTOCOL,
        DESTINATION_PORT,
        LOCAL_SOURCE,
        LOCAL_DESTINATION,

        /** Conntrack's state is INVALID. */
        INVALID,

        /** The connection's destination was translated. */
        TRANSLATED,

        /** A test of conntrack's addresses or ports, which show a translated ClusterIP. */
        CONNECTION_TUPLE,

        /** Source and destination address are the same. */
        HAIRPIN,

        RANDOM,

        /** The source is in a set, or is looked up in or added to a list of recent clients. */
        AFFINITY,

        /** An nfacct counter, which matches every packet. */
        COUNTER,

        /** Any other condition without a side effect. */
        OTHER
    }
}
