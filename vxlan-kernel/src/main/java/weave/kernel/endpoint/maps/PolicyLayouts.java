package weave.kernel.endpoint.maps;

import weave.linux.bpf.Field;
import weave.linux.bpf.Struct;

/**
 * The keys and values of the maps that hold compiled policies. Each key contains the epoch, so that
 * new policies can be written beside the enforced ones.
 */
public final class PolicyLayouts {
    /** The side in a drop record while the port has no subject. */
    public static final int UNKNOWN_SUBJECT = -1;

    private PolicyLayouts() {}

    /** Written and read in one access, so that all ports change over at once. */
    public static final class State {
        public static final Struct LAYOUT = new Struct();
        public static final Field EPOCH = LAYOUT.u32();

        /** Grows with each change, also across restarts. A verdict holds for one generation. */
        public static final Field GENERATION = LAYOUT.u32();

        private State() {}
    }

    /** The key of a {@link Subject}. */
    public static final class SubjectKey {
        public static final Struct LAYOUT = new Struct();
        public static final Field EPOCH = LAYOUT.u32();
        public static final Field IFINDEX = LAYOUT.u32();

        private SubjectKey() {}
    }

    /** The sides of the container at a port. */
    public static final class Subject {
        static final Struct LAYOUT = new Struct();
        public static final Field INGRESS = LAYOUT.u32();
        public static final Field EGRESS = LAYOUT.u32();

        private Subject() {}
    }

    /** An address prefix; the value is a group's {@link Scalar}. */
    public static final class GroupKey {
        public static final Struct LAYOUT = new Struct();
        public static final Field PREFIX_BITS = LAYOUT.u32();
        public static final Field EPOCH = LAYOUT.u32();
        public static final Field ADDRESS = LAYOUT.bytes(Addresses.LENGTH);

        /** The bits before the address. */
        public static final int FIXED_BITS = Integer.SIZE;

        private GroupKey() {}
    }

    /** See {@link weave.core.policy.PolicyTables.Untranslated}. It begins like a group's value. */
    public static final class Untranslated {
        static final Struct LAYOUT = new Struct();
        public static final Field GROUP = LAYOUT.u32();
        public static final Field IS_FINAL_AT_BRIDGE = LAYOUT.u32();

        private Untranslated() {}
    }

    /** A side and a group; the value is a port set's {@link Scalar}. */
    public static final class RowKey {
        public static final Struct LAYOUT = new Struct();
        public static final Field EPOCH = LAYOUT.u32();
        public static final Field SIDE = LAYOUT.u32();
        public static final Field GROUP = LAYOUT.u32();

        private RowKey() {}
    }

    /** A prefix of protocol and port that a port set contains; the value is unused. */
    public static final class PortsKey {
        public static final Struct LAYOUT = new Struct();
        public static final Field PREFIX_BITS = LAYOUT.u32();
        public static final Field EPOCH = LAYOUT.u32();
        public static final Field SET = LAYOUT.u32();
        public static final Field PROTOCOL = LAYOUT.u8();
        public static final Field PADDING = LAYOUT.u8();
        public static final Field PORT = LAYOUT.u16();

        /** The bits before the protocol. */
        public static final int FIXED_BITS = 2 * Integer.SIZE;

        public static final int ALL_BITS = FIXED_BITS + Integer.SIZE;

        private PortsKey() {}
    }

    /** A key or value that is one number. */
    public static final class Scalar {
        public static final Struct LAYOUT = new Struct();
        public static final Field VALUE = LAYOUT.u32();

        private Scalar() {}
    }
}
