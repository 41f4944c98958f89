package weave.core.fastdp;

/** Tags of the fast datapath's control messages. See docs/protocol/fastdp.md. */
public final class FastControl {
    /** Tells the neighbour that its heartbeats arrive. */
    public static final int HEARTBEAT_RECEIVED = 0;

    /** Tells the neighbour how to encrypt what it sends to us, see {@link EspParameters}. */
    public static final int SECURITY_ASSOCIATION = 1;

    /**
     * Tells the neighbour that its heartbeats have ceased to arrive; only between peers that send
     * them quickly.
     */
    public static final int HEARTBEAT_MISSED = 2;

    /** Tells the neighbour whether to avoid the bypass for our frames, in one byte: 1 or 0. */
    public static final int PLAIN_PATH = 3;

    /** The sender's NIC and container addresses, for direct routing. */
    public static final int DIRECT_OFFER = 4;

    /** Confirms that the sender accepts packets from the addresses of an offer. */
    public static final int DIRECT_ACK = 5;

    /** Reports that a probe of the direct route got no response. */
    public static final int DIRECT_PROBE_LOST = 6;

    /** Acknowledges {@link #HEARTBEAT_MISSED}, and so proves that the sender's daemon runs. */
    public static final int MISSED_ACK = 7;

    /** The packet size of the longest heartbeat that has just arrived, in two bytes; or 0. */
    public static final int PROBE_REPORT = 8;

    /** The packet size of the sender's full heartbeats from now on, in two bytes. */
    public static final int PATH_LIMIT = 9;

    private FastControl() {}
}
