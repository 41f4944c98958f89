package weave.core.fastdp;

import java.util.Locale;

/**
 * The state of direct routing on one connection.
 *
 * @param reason why packets are not routed directly; empty if there is nothing to explain
 */
public record DirectStatus(State state, String reason) {
    /** The overlay's name in status, and the key of {@link #toString} in its details. */
    public static final String NAME = "direct";

    public static final DirectStatus OFF = new DirectStatus(State.OFF, "");
    public static final DirectStatus POSSIBLE = new DirectStatus(State.POSSIBLE, "");
    public static final DirectStatus ACTIVE = new DirectStatus(State.ACTIVE, "");

    /** The first two are the states of a host without {@code --direct-routing}. */
    public enum State {
        OFF,
        /** The neighbour is on-link, and this host meets all other conditions. */
        POSSIBLE,
        /** One of the hosts does not meet a condition. */
        UNAVAILABLE,
        /** No probe has decided yet. */
        PENDING,
        /** Probes or container packets are lost. */
        BLOCKED,
        ACTIVE;

        /** The state in status and metrics. */
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public static DirectStatus unavailable(String reason) {
        return new DirectStatus(State.UNAVAILABLE, reason);
    }

    public static DirectStatus blocked(String reason) {
        return new DirectStatus(State.BLOCKED, reason);
    }

    public static DirectStatus pending(String reason) {
        return new DirectStatus(State.PENDING, reason);
    }

    @Override
    public String toString() {
        return reason.isEmpty() ? state.text() : state.text() + ": " + reason;
    }
}
