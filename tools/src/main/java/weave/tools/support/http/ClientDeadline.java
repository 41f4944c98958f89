package weave.tools.support.http;

import io.netty.channel.Channel;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * Disconnects a client that takes too long to send a request or to receive a response. The timer is
 * stopped while the client waits for the server. Event loop only.
 */
final class ClientDeadline {
    private final Channel client;
    private final long timeoutNanos;
    private ScheduledFuture<?> timer;
    private boolean isRunning = true;
    private long sinceNanos = System.nanoTime();

    ClientDeadline(Channel client, long timeoutNanos) {
        this.client = client;
        this.timeoutNanos = timeoutNanos;
    }

    void restart() {
        stop();
        isRunning = true;
        sinceNanos = System.nanoTime();
        // A timer for a closed connection would only keep it in memory.
        if (client.isActive()) {
            timer =
                    client.eventLoop()
                            .schedule(() -> client.close(), timeoutNanos, TimeUnit.NANOSECONDS);
        }
    }

    void stop() {
        isRunning = false;
        if (timer != null) {
            timer.cancel(false);
        }
    }

    /** Whether the server is waiting for the client. */
    boolean isRunning() {
        return isRunning;
    }

    /** The time of the last restart, by {@link System#nanoTime}. */
    long sinceNanos() {
        return sinceNanos;
    }
}
