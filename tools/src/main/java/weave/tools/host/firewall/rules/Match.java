package weave.tools.host.firewall.rules;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** One condition of a rule. */
public sealed interface Match {
    /** What is known of the condition without a packet to test. */
    default Match form() {
        return this;
    }

    /** The source address or input interface; the destination address or output interface. */
    enum Side {
        SOURCE,
        DESTINATION
    }

    record Address(Side side, boolean isNegated, List<AddressSpan> spans) implements Match {}

    /** A test of the input or output interface. */
    sealed interface Device extends Match {
        Side side();

        /** An absent interface has an empty name and the index 0. */
        boolean holdsFor(String name, int index);
    }

    /**
     * @param isPrefix whether the name is followed by a wildcard
     */
    record DeviceName(Side side, boolean isNegated, String name, boolean isPrefix)
            implements Device {
        @Override
        public boolean holdsFor(String device, int index) {
            return (isPrefix ? device.startsWith(name) : device.equals(name)) != isNegated;
        }
    }

    record DeviceIndex(Side side, boolean isNegated, int index) implements Device {
        @Override
        public boolean holdsFor(String name, int device) {
            return (device == index) != isNegated;
        }
    }

    record DeviceSet(Side side, boolean isNegated, List<Device> members) implements Device {
        @Override
        public boolean holdsFor(String name, int index) {
            return members.stream().anyMatch(one -> one.holdsFor(name, index)) != isNegated;
        }
    }

    /** Compares the masked packet mark with a value. */
    record Mark(boolean isNegated, int value, int mask) implements Match {}

    /**
     * Any test of one field.
     *
     * @param test returns whether it holds for a value of the field; empty if that is unknown
     */
    record Comparison(Field field, Function<byte[], Optional<Boolean>> test, Match form)
            implements Match {}

    /** Conditions without their operands. */
    enum Kind implements Match {
        PROTOCOL,
        DESTINATION_PORT,
        LOCAL_SOURCE,
        LOCAL_DESTINATION,

        /** Holds only for a packet from a socket of this network namespace. */
        LOCAL_SOCKET,

        /** Holds only in the other IP family. */
        OTHER_FAMILY,

        /** Conntrack's state is INVALID. */
        INVALID,

        /** The connection's destination was translated. */
        TRANSLATED,

        /** Any other test of conntrack's entry that may show a translated ClusterIP. */
        CONNECTION_TUPLE,

        /** Source and destination address are the same. */
        HAIRPIN,

        RANDOM,

        /**
         * The source is in a dynamic set, or is looked up in or added to a list of recent clients.
         */
        AFFINITY,

        /** An nfacct counter, which matches every packet. */
        COUNTER,

        /** Any other condition without a side effect. */
        OTHER,

        /** Holds for every packet, and may have a side effect. */
        STATEMENT,

        /** May or may not hold, and may have a side effect. */
        UNKNOWN;

        Kind orOther(boolean isOfKind) {
            return isOfKind ? this : OTHER;
        }
    }
}
