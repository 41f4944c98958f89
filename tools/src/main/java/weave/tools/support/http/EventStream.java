package weave.tools.support.http;

import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Events for whoever listens, as browsers read them ({@code text/event-stream}). Any thread may
 * offer one. It is encoded once and hangs in a chain along which each reader goes at its own pace;
 * the part that all have passed is garbage.
 *
 * <pre>
 *   offered:   e1 ──▶ e2 ──▶ e3 ──▶ e4 ──▶ e5 = last
 *                     ▲                    ▲
 *                a slow reader       all the others
 * </pre>
 *
 * A reader that is too far behind is let go. Browsers come back by themselves and begin anew.
 */
public final class EventStream {
    /** What the slowest reader can make us keep, in bytes. */
    static final int BEHIND_MAX = 1 << 20;

    /**
     * Who listens stays, so each stream has places of its own: tabs that somebody has left open
     * keep nobody from another stream. A browser opens up to six.
     */
    static final int READERS_MAX = 32;

    private static final long HEARTBEAT_NANOS = TimeUnit.SECONDS.toNanos(15);

    private final long heartbeatNanos;
    private final Set<EventReader> readers = ConcurrentHashMap.newKeySet();
    private volatile Event last = new Event(new byte[0], 0);

    /** A link of the chain. */
    static final class Event {
        private final byte[] encoded;
        private final long end;
        private volatile Event next;

        /**
         * @param end how many bytes were offered with this one
         */
        private Event(byte[] encoded, long end) {
            this.encoded = encoded;
            this.end = end;
        }

        byte[] encoded() {
            return encoded;
        }

        /** {@code null} behind the last. */
        Event next() {
            return next;
        }
    }

    public EventStream() {
        this(HEARTBEAT_NANOS);
    }

    EventStream(long heartbeatNanos) {
        this.heartbeatNanos = heartbeatNanos;
    }

    /**
     * Tells everybody who listens.
     *
     * @param name a word by which readers tell events apart
     * @param data text of any number of lines
     */
    public void offer(String name, String data) {
        byte[] encoded = encoded(name, data);
        synchronized (this) {
            Event event = new Event(encoded, last.end + encoded.length);
            last.next = event;
            last = event;
        }
        readers.forEach(EventReader::wake);
    }

    /**
     * An answer that begins with an event of its own, such as the state of all, and goes on with
     * those that others offer. None is missed: what is offered while {@code data} is made comes
     * behind it.
     */
    public Response answer(String name, Supplier<String> data) {
        return answer(name, data, Set.of());
    }

    /**
     * The same for somebody with wishes.
     *
     * @param wishes are among {@link #wishes()} as long as he listens
     */
    public Response answer(String name, Supplier<String> data, Set<String> wishes) {
        Event since = last;
        byte[] first = encoded(name, data.get());
        return Response.events(new Response.Content.Events(this, first, since, wishes));
    }

    /** What all who listen wish to hear of. */
    public Set<String> wishes() {
        Set<String> all = new HashSet<>();
        readers.forEach(reader -> all.addAll(reader.wishes()));
        return all;
    }

    /** Whether anybody listens, so that offering is worth the trouble. */
    public boolean isRead() {
        return !readers.isEmpty();
    }

    boolean isFull() {
        return readers.size() >= READERS_MAX;
    }

    int readers() {
        return readers.size();
    }

    long heartbeatNanos() {
        return heartbeatNanos;
    }

    boolean isFarAhead(Event taken) {
        return last.end - taken.end > BEHIND_MAX;
    }

    void add(EventReader reader) {
        readers.add(reader);
    }

    void remove(EventReader reader) {
        readers.remove(reader);
    }

    private static byte[] encoded(String name, String data) {
        StringBuilder event = new StringBuilder(data.length() + name.length() + 16);
        event.append("event: ").append(name).append('\n');
        for (String line : data.split("\r\n|[\r\n]", -1)) {
            event.append("data: ").append(line).append('\n');
        }
        return event.append('\n').toString().getBytes(StandardCharsets.UTF_8);
    }
}
