package weave.bench.scenario;

import weave.core.sleeve.SleeveLayout;

/** How much a datagram between the two peers can carry. */
final class Path {
    /** The payload with an underlay whose MTU is 1500. */
    private static final int PAYLOAD_USUAL = 1500 - SleeveLayout.UDP_OVERHEAD;

    private Path() {}

    /**
     * Returns the greatest payload of a datagram. It is the usual one, or more if a frame of this
     * length needs it.
     *
     * @param tagLength of the cipher; 0 without encryption
     */
    static int maxPayload(int frameLength, int tagLength) {
        int alone =
                SleeveLayout.packetOverhead(tagLength) + SleeveLayout.FRAME_OVERHEAD + frameLength;
        return Math.max(PAYLOAD_USUAL, alone);
    }
}
