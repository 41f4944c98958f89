package weave.tools.support.http;

import io.netty.channel.Channel;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * Whose turn it is: the client's, to send a request or take an answer, or ours. A client that takes
 * longer than its deadline is let go; we may take as long as we like. On the loop only.
 */
final class Turn {
    private final Channel client;
    private final long deadlineNanos;
    private ScheduledFuture<?> deadline;
    private boolean isClients = true;
    private long sinceNanos = System.nanoTime();

    Turn(Channel client, long deadlineNanos) {
        this.client = client;
        this.deadlineNanos = deadlineNanos;
    }

    void toClient() {
        toUs();
        isClients = true;
        sinceNanos = System.nanoTime();
        // One that is gone already would only be remembered for as long.
        if (client.isActive()) {
            deadline =
                    client.eventLoop()
                            .schedule(() -> client.close(), deadlineNanos, TimeUnit.NANOSECONDS);
        }
    }

    void toUs() {
        isClients = false;
        if (deadline != null) {
            deadline.cancel(false);
        }
    }

    boolean isClients() {
        return isClients;
    }

    /** When the client was last given it, by {@link System#nanoTime}. */
    long sinceNanos() {
        return sinceNanos;
    }
}
