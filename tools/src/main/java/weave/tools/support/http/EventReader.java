package weave.tools.support.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.util.concurrent.ScheduledFuture;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * One client that listens to a stream of events. It is sent as much as it takes, and a heartbeat:
 * one that has vanished would not be noticed otherwise. On the loop only, except {@link #wake}.
 */
final class EventReader {
    private static final byte[] HEARTBEAT = ":\n\n".getBytes(StandardCharsets.US_ASCII);
    private static final int PIECE_LENGTH = 16_384;

    private final Channel client;
    private final EventStream stream;
    private final Set<String> wishes;
    private final AtomicBoolean isWoken = new AtomicBoolean();

    /** What is being sent, up to {@code offset}; then comes what is behind {@code taken}. */
    private byte[] current;

    private int offset;
    private EventStream.Event taken;

    private ChannelFuture latest;
    private ChannelFuture latestAtHeartbeat;
    private ScheduledFuture<?> heart;

    EventReader(Channel client, Response.Content.Events events) {
        this.client = client;
        this.stream = events.stream();
        this.wishes = events.wishes();
        this.current = events.first();
        this.taken = events.since();
        this.latest = client.newSucceededFuture();
    }

    Set<String> wishes() {
        return wishes;
    }

    /** Sends the head, which is written already, and what comes behind it. */
    void start() {
        long heartbeatNanos = stream.heartbeatNanos();
        if (client instanceof EpollSocketChannel tcp) {
            // Gone is who does not acknowledge two heartbeats; the kernel would wait a quarter of
            // an hour.
            tcp.config().setTcpUserTimeout((int) TimeUnit.NANOSECONDS.toMillis(2 * heartbeatNanos));
        }
        heart =
                client.eventLoop()
                        .scheduleWithFixedDelay(
                                this::beat, heartbeatNanos, heartbeatNanos, TimeUnit.NANOSECONDS);
        stream.add(this);
        client.closeFuture()
                .addListener(_ -> {
                    stream.remove(this);
                    heart.cancel(false);
                });
        proceed();
    }

    /** There is something new, or room for it. */
    void wake() {
        if (isWoken.compareAndSet(false, true)) {
            client.eventLoop()
                    .execute(() -> {
                        isWoken.set(false);
                        proceed();
                    });
        }
    }

    /** Sends what there is, as far as the client takes it. */
    private void proceed() {
        while (client.isWritable() && hasMore()) {
            int length = Math.min(current.length - offset, PIECE_LENGTH);
            send(current, offset, length);
            offset += length;
        }
        client.flush();
        if (stream.isFarAhead(taken)) {
            client.close();
        }
    }

    private boolean hasMore() {
        if (offset == current.length && taken.next() != null) {
            taken = taken.next();
            current = taken.encoded();
            offset = 0;
        }
        return offset < current.length;
    }

    private void beat() {
        boolean isStuck = latest == latestAtHeartbeat && !latest.isDone();
        if (isStuck) {
            client.close();
            return;
        }
        if (offset == current.length) {
            send(HEARTBEAT, 0, HEARTBEAT.length);
            client.flush();
        }
        latestAtHeartbeat = latest;
    }

    private void send(byte[] bytes, int from, int length) {
        latest = client.write(new DefaultHttpContent(Unpooled.wrappedBuffer(bytes, from, length)));
    }
}
