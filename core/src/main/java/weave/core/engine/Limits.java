package weave.core.engine;

import java.util.concurrent.TimeUnit;

/** Every fixed limit of the dataplane, with its reason. */
public final class Limits {
    /** Room for a super-frame of 64 KB with its vnet header, Ethernet header and VLAN tags. */
    public static final int FRAME_SLOT_LENGTH = 66 * 1024;

    /**
     * The longest frame from the TAP: 64 KB behind an Ethernet header and two VLAN tags. Some
     * kernels before 6.7 also pass on BIG TCP's packets, which would be read truncated.
     */
    static final int FRAME_LENGTH_MAX = 64 * 1024 + 22;

    /** Datagrams under construction or waiting to be sent, in bytes: several super-frames. */
    public static final int SEND_BLOCK_LENGTH = 4 * 1024 * 1024;

    /** Datagrams waiting to be sent, on each path. */
    public static final int SEND_DATAGRAMS_MAX = 4096;

    /** Bytes that one super-frame becomes when it is cut into the smallest segments there are. */
    public static final int CUT_LENGTH_MAX = 1024 * 1024;

    /** Datagrams that one super-frame becomes on the narrowest path. */
    public static final int CUT_DATAGRAMS_MAX = 2048;

    /** Frames in flight between two agents, in bytes: several bursts of super-frames. */
    private static final int HAND_OVER_LENGTH_MAX = 4 * 1024 * 1024;

    /**
     * Bytes for frames in flight between two agents if there are many agents, and so very many
     * pairs: one burst.
     */
    private static final int HAND_OVER_LENGTH_MIN = 2 * 1024 * 1024;

    /** From this many queues on there are many pairs of agents. */
    private static final int HAND_OVER_QUEUES_MANY = 3;

    /** Bytes of the rings for events and commands, which are a few dozen bytes each. */
    public static final int EVENT_RING_LENGTH = 64 * 1024;

    /** MACs per half of a queue's table; beyond that, the peer with the most makes room. */
    public static final int MACS_MAX = 65_536;

    /** A MAC not seen for this long is forgotten, as in Weave Net. */
    public static final long MAC_AGE_NANOS_MAX = TimeUnit.MINUTES.toNanos(10);

    /** How often the MAC tables are swept. */
    public static final long MAC_SWEEP_NANOS = TimeUnit.MINUTES.toNanos(1);

    /**
     * A MAC that sent from its peer within this time has not moved here: the frame went in a
     * circle.
     */
    public static final long MAC_MOVE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** IPv4 addresses per half of a queue's table; requests for others are flooded. */
    public static final int ARPS_MAX = 4096;

    /** How long ARP's answers are repeated. By default, kernels ask again after the same time. */
    public static final long ARP_AGE_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    /** A host that has sent nothing for this long may be gone, so nobody answers ARP for it. */
    public static final long ARP_ALIVE_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    /**
     * How long an agent sleeps at most, because it sweeps its MAC tables even when no frame comes.
     */
    public static final int SLEEP_MILLIS_MAX = 30_000;

    /** How soon egress tries again to send what the system could not take. */
    static final int SLEEP_MILLIS_UNSENT = 1;

    /** TCP tunnels per queue, more than the default limit of connections; a power of two. */
    static final int TCP_TUNNELS_MAX = 256;

    private Limits() {}

    /** Bytes of the ring between two agents, a power of two. */
    static int handOverLength(int queues) {
        return queues < HAND_OVER_QUEUES_MANY ? HAND_OVER_LENGTH_MAX : HAND_OVER_LENGTH_MIN;
    }
}
