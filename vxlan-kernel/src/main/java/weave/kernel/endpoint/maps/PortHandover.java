package weave.kernel.endpoint.maps;

import weave.linux.bpf.SkBuff;

/**
 * What the endpoint programs and a datapath's programs tell each other about a frame, in fields of
 * its {@code __sk_buff}.
 *
 * <p><b>From a container.</b> The endpoint program runs first and always writes {@link #VERDICT}. A
 * datapath that then sends the frame past the bridge sets {@code tc_index} to 0; otherwise the
 * endpoint programs would take it for a frame that has crossed the bridge. It also clears a {@link
 * #SAVED_TAG}.
 *
 * <p><b>To a container.</b> A datapath that delivers past the bridge sets {@link #PORT}, {@link
 * #BRIDGE_ENTRY} and {@code tc_index} = {@link #DIRECT}. It then tail-calls {@code
 * PolicyEnforcer.pastPort} or redirects the frame to the port's egress. If netfilter must see the
 * connection, the endpoint program redirects the frame to the ingress of {@link #BRIDGE_ENTRY} with
 * {@code tc_index} = {@link #RETURNED}, and a program there must pass it on to the bridge.
 */
public final class PortHandover {
    /** The offset of {@link #MAY_BYPASS}, or of 0 for a frame that netfilter may need to see. */
    public static final int VERDICT = SkBuff.CB_OFFSET;

    /** The frame belongs to a connection that conntrack does not follow on this host. */
    public static final int MAY_BYPASS = 0x5756_4259;

    /** The verdict is final only where the frame leaves the bridge, whatever netfilter does. */
    public static final int MUST_CROSS = 0x5756_4243;

    /** The offset of the destination port's interface index. */
    public static final int PORT = SkBuff.CB_OFFSET;

    /** The offset of a bridge port's interface index; 0 if the frame is never to be returned. */
    public static final int BRIDGE_ENTRY = SkBuff.CB_OFFSET + Integer.BYTES;

    /** The {@code tc_index} of a frame that arrives without having crossed the bridge. */
    public static final int DIRECT = 0x5756;

    /** The {@code tc_index} of a frame that an endpoint program has returned to the bridge. */
    public static final int RETURNED = 0x5757;

    /**
     * The {@code priority} of a frame that Open vSwitch gets back after an upcall. It has lost its
     * ingress interface, and the programs of earlier releases, which run during an upgrade, would
     * take it for the host's own. The low bits, which select a qdisc's band, are 0.
     */
    public static final int REINJECTED = 0x5756_0000;

    /** The bits of {@code priority} that {@link #SAVED_TAG_MASK} selects, if it holds a tag. */
    public static final int SAVED_TAG = 0x8000_0000;

    public static final int SAVED_TAG_MASK = 0x8000_FFFF;

    private PortHandover() {}
}
