package weave.tools.docker.plugin;

/** Ever longer pauses between looks at what is about to happen. One thread. */
final class Pauses {
    private static final long FIRST_MILLIS = 2;
    private static final long LONGEST_MILLIS = 5_000;

    private long millis = FIRST_MILLIS;

    /**
     * Waits.
     *
     * @return false if the thread was interrupted
     */
    boolean next() {
        try {
            Thread.sleep(millis);
            millis = Math.min(2 * millis, LONGEST_MILLIS);
            return true;
        } catch (InterruptedException end) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
