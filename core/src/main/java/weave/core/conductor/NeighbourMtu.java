package weave.core.conductor;

import java.nio.ByteBuffer;
import weave.core.fastdp.FastMtu;
import weave.core.overlay.OverlayRequest;

/**
 * The MTU of a neighbour's containers, as one overlay of a connection knows it. See
 * docs/protocol/fastdp.md. Written by the conductor.
 */
final class NeighbourMtu {
    /** The feature that has a peer's MTU at the time of the handshake. */
    static final String FEATURE = "WeavedMtu";

    /** The tag, in both overlays, of the control message with the sender's current MTU. */
    static final int MESSAGE = 18;

    private final boolean hasPathLimits;
    private final boolean isAnnounced;

    /** 0 while it is unknown. */
    private volatile int bytes;

    NeighbourMtu(OverlayRequest request) {
        hasPathLimits = SleeveOverlay.hasPathLimits(request);
        String announced = request.features().getOrDefault(FEATURE, "");
        isAnnounced = announced.matches("[0-9]{1,5}") && adopt(Integer.parseInt(announced));
    }

    /** Whether the neighbour accepts hosts with another MTU, and tells when its own changes. */
    boolean hasPathLimits() {
        return hasPathLimits;
    }

    /** 0 while it is unknown. */
    int bytes() {
        return bytes;
    }

    /** The smaller of this and the given MTU. */
    int atMost(int mtu) {
        int known = bytes;
        return known == 0 ? mtu : Math.min(known, mtu);
    }

    /** Takes a control message; returns whether it has changed the MTU. */
    boolean control(int tag, byte[] payload) {
        return hasPathLimits && tag == MESSAGE && adopt(decode(payload));
    }

    /** Takes the packet size of a heartbeat, which shows the MTU of a peer that announces none. */
    boolean shown(int mtu) {
        return !isAnnounced && !hasPathLimits && adopt(mtu);
    }

    private boolean adopt(int mtu) {
        boolean isNew = mtu >= FastMtu.MIN && mtu != bytes;
        if (isNew) {
            bytes = mtu;
        }
        return isNew;
    }

    /** The payload of a control message that carries a size. */
    static byte[] encode(int size) {
        return ByteBuffer.allocate(Short.BYTES).putShort((short) size).array();
    }

    /** 0 if the payload is too short. */
    static int decode(byte[] payload) {
        return payload.length < Short.BYTES ? 0 : ByteBuffer.wrap(payload).getChar();
    }
}
