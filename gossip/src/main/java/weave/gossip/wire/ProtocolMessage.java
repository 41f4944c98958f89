package weave.gossip.wire;

/**
 * A message of a connection that has been introduced. Tags that are not named here are the
 * overlays', see {@link weave.core.overlay.OverlaySwitch}.
 *
 * <pre>
 *   0     1
 *   +-----+-----------------+
 *   | tag | payload ...     |
 *   +-----+-----------------+
 * </pre>
 *
 * @param tag 0 to 255; or {@link #NO_TAG} for a message without any bytes, which only shows that
 *     the neighbour is alive
 * @param payload owned by whoever holds the message; treated as read-only
 */
public record ProtocolMessage(int tag, byte[] payload) {
    public static final int HEARTBEAT = 0;

    /** The first of the tags of the three kinds of {@link Envelope}. */
    public static final int GOSSIP = 4;

    public static final int GOSSIP_UNICAST = 5;
    public static final int GOSSIP_BROADCAST = 6;

    /** An {@link IdentityMessage}, between peers that announce {@link Incarnation#FEATURE}. */
    public static final int IDENTITY = 8;

    /** Proofs of the sender's passwords, between peers that announce {@code WeavedKeyring}. */
    public static final int KEYRING = 9;

    /** The sender is about to hand over to a successor. It has no payload. */
    public static final int HANDOVER = 10;

    /** The UID of an earlier connection that the sender has given up; sent before admission. */
    public static final int REPLACES = 11;

    /**
     * Proofs of keys and the records of members, between peers that announce {@code WeavedMember}.
     */
    public static final int MEMBERSHIP = 12;

    /** Says that a message has no tag. */
    public static final int NO_TAG = -1;

    /** The message without any bytes. */
    public static final ProtocolMessage EMPTY = new ProtocolMessage(NO_TAG, new byte[0]);

    public static ProtocolMessage heartbeat() {
        return new ProtocolMessage(HEARTBEAT, EMPTY.payload);
    }

    /** Leaves the payload out, which may be long. */
    @Override
    public String toString() {
        return "ProtocolMessage[tag " + tag + ", " + payload.length + " bytes]";
    }
}
