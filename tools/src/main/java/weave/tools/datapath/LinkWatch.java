package weave.tools.datapath;

import java.time.Duration;
import weave.tools.host.LinkNotices;

/** Runs a task when links have changed, on a thread of its own. */
final class LinkWatch implements AutoCloseable {
    /** In case the kernel has dropped a notification. */
    private static final Duration INTERVAL = Duration.ofSeconds(30);

    private final LinkNotices notices = new LinkNotices();
    private final boolean hasAddresses;
    private final Thread thread;

    /**
     * @param changed must not block
     * @param hasAddresses whether a change of an address counts too
     */
    LinkWatch(Runnable changed, boolean hasAddresses) {
        this.hasAddresses = hasAddresses;
        if (hasAddresses) {
            notices.includeAddresses();
        }
        thread =
                Thread.ofPlatform()
                        .daemon()
                        .name("weaved-endpoint-links")
                        .start(() -> {
                            while (notices.await(INTERVAL)) {
                                changed.run();
                            }
                        });
    }

    boolean hasAddresses() {
        return hasAddresses;
    }

    @Override
    public void close() {
        notices.end();
        try {
            thread.join();
            notices.close();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
