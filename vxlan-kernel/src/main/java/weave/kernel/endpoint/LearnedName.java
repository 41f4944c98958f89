package weave.kernel.endpoint;

/**
 * A name under which a container has resolved an address.
 *
 * @param name in lower case, without a trailing dot
 * @param secondsLeft for new connections; 0 once the TTL and the grace period are over
 */
public record LearnedName(String name, int secondsLeft) {
    public boolean isExpired() {
        return secondsLeft == 0;
    }
}
