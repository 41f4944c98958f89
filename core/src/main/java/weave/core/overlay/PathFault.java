package weave.core.overlay;

/**
 * What is wrong with the network path to a neighbour, as far as its overlays can tell.
 *
 * @param advisedMtu for {@link Kind#MTU_TOO_SMALL}, the overlay MTU that fits the path; 0 if that
 *     is not known, and for other kinds
 */
public record PathFault(Kind kind, int advisedMtu) {
    /** The path works, or has not had the time to show otherwise. */
    public static final PathFault NONE = new PathFault(Kind.NONE, 0);

    /** The kinds of faults. */
    public enum Kind {
        NONE,
        /** Our datagrams reach the neighbour; none of its datagrams arrives here. */
        BLOCKED_INBOUND,
        /** The neighbour's datagrams arrive here; none of ours reaches it. */
        BLOCKED_OUTBOUND,
        /** No datagram passes in either direction. */
        BLOCKED_BOTH_WAYS,
        /** One overlay works, but the heartbeats of a preferred one do not pass. */
        PREFERRED_OVERLAY_SILENT,
        /** One overlay works, but the packets of a preferred one exceed the path MTU. */
        MTU_TOO_SMALL,

        /** The path has worked, but the neighbour no longer confirms our datagrams. */
        INTERRUPTED;

        /** Whether no overlay carries frames in both directions. */
        public boolean blocksUdp() {
            return switch (this) {
                case BLOCKED_INBOUND, BLOCKED_OUTBOUND, BLOCKED_BOTH_WAYS, INTERRUPTED -> true;
                case NONE, PREFERRED_OVERLAY_SILENT, MTU_TOO_SMALL -> false;
            };
        }
    }

    /** A fault without an advised MTU. */
    public static PathFault of(Kind kind) {
        return new PathFault(kind, 0);
    }
}
