package weave.kernel.endpoint;

/**
 * A name under which a container has resolved an address.
 *
 * @param name in lower case, without a trailing dot
 * @param secondsLeft for new connections; 0 or less once the TTL and the grace period are over
 */
public record LearnedName(String name, int secondsLeft) {
    /**
     * As {@link #secondsLeft}: the target of an alias whose question was allowed. It only keeps
     * open connections.
     */
    public static final int NEVER_VALID = Integer.MIN_VALUE;

    public boolean isExpired() {
        return secondsLeft <= 0;
    }
}
