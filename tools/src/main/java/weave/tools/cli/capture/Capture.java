package weave.tools.cli.capture;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.WritableByteChannel;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import weave.core.fastdp.Upcall;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.linux.call.CallState;
import weave.linux.call.Memory;

/**
 * Writes the frames of a switch to a stream while they come. One thread, but for {@link #stop}.
 * When the process ends, however that is, the kernel keeps nothing of it.
 */
public final class Capture implements AutoCloseable {
    private static final long LOOK_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long LOOK_PAUSE_NANOS = Duration.ofMillis(20).toNanos();

    /** For what had come before the end, but was not read yet. */
    private static final long REST_NANOS = Duration.ofMillis(500).toNanos();

    private static final int PATIENCE_MILLIS = 200;
    private static final int MOMENT_MILLIS = 5;

    private final String bridge;
    private final int port;
    private final Directory directory;
    private final Selection selection;
    private final Links links = new Links();
    private final Map<Integer, Entrance> entrances = new HashMap<>();
    private final Map<Integer, String> names = new HashMap<>();
    private final Recent recent = new Recent();
    private final AtomicBoolean isStopped = new AtomicBoolean();
    private final LinkFilter filter;
    private final PacketTap tap;
    private PcapngWriter writer;
    private long lookedNanos;
    private long count;
    private long countMax;

    /**
     * Begins to listen.
     *
     * @param bridge what containers are on
     * @param port of the mesh
     * @param length how many bytes of each frame are wanted
     * @throws weave.linux.LinuxException if the kernel refuses
     */
    public Capture(String bridge, int port, int length, Directory directory, Selection selection) {
        this.bridge = bridge;
        this.port = port;
        this.directory = directory;
        this.selection = selection;
        // Kernels before 5.11 count maps and programs as locked memory.
        Memory.lockWithoutLimit(new CallState());
        filter = new LinkFilter(length);
        look();
        tap = new PacketTap(filter);
    }

    /**
     * Writes frames until it is stopped, or there were enough.
     *
     * @param enough 0 for no end
     * @throws IOException if nobody reads any more
     */
    public void run(WritableByteChannel out, long enough) throws IOException {
        countMax = enough == 0 ? Long.MAX_VALUE : enough;
        writer = new PcapngWriter(out);
        while (!isStopped.get() && count < countMax) {
            tap.receive(this::take, recent.isEmpty() ? PATIENCE_MILLIS : MOMENT_MILLIS);
            if (System.nanoTime() - lookedNanos > LOOK_NANOS) {
                look();
            }
            settle(System.nanoTime());
        }
        long end = System.nanoTime() + REST_NANOS;
        while (count < countMax && System.nanoTime() < end && tap.receive(this::take, 0) > 0) {
            settle(System.nanoTime());
        }
        settle(System.nanoTime() + REST_NANOS);
    }

    private void settle(long nowNanos) throws IOException {
        try {
            recent.settle(nowNanos, this::write);
        } catch (UncheckedIOException refused) {
            throw refused.getCause();
        }
        writer.flush();
    }

    /** Has {@link #run} end soon. On any thread. */
    public void stop() {
        isStopped.set(true);
    }

    /** How many frames were written. */
    public long count() {
        return count;
    }

    /** How many the kernel had no room for. */
    public long lost() {
        return tap.lost();
    }

    private void take(Frame frame) {
        if (!entrances.containsKey(frame.link())
                && System.nanoTime() - lookedNanos > LOOK_PAUSE_NANOS) {
            look();
        }
        Entrance entrance = entrances.getOrDefault(frame.link(), Entrance.NONE);
        if (!entrance.counts(frame)) {
            return;
        }
        if (entrance == Entrance.UPCALL) {
            recent.remove(frame, Upcall.HEADER_LENGTH);
        } else if (!frame.isHeartbeat()) {
            recent.add(frame, System.nanoTime());
        }
    }

    private void write(Frame frame) {
        Entrance entrance = entrances.getOrDefault(frame.link(), Entrance.NONE);
        if (count < countMax && selection.takes(frame, entrance, directory)) {
            try {
                writer.write(sender(frame, entrance), frame);
                count++;
            } catch (IOException refused) {
                throw new UncheckedIOException(refused);
            }
        }
    }

    private Sender sender(Frame frame, Entrance entrance) {
        Directory.Owner owner = directory.find(frame.source());
        return owner != null
                ? owner.sender()
                : new Sender(
                        entrance == Entrance.OTHER_HOSTS
                                ? "another host"
                                : names.getOrDefault(frame.link(), "?"),
                        "");
    }

    /** Finds out by which interfaces frames enter now. */
    private void look() {
        List<Link> all = links.all();
        Map<Integer, Entrance> now = Entrance.of(all, bridge, port);
        now.forEach((link, entrance) -> {
            if (entrances.put(link, entrance) != entrance) {
                filter.set(link, entrance);
            }
        });
        entrances
                .keySet()
                .removeIf(link -> {
                    boolean isGone = !now.containsKey(link);
                    if (isGone) {
                        filter.forget(link);
                    }
                    return isGone;
                });
        names.clear();
        all.forEach(link -> names.put(link.index(), link.name()));
        lookedNanos = System.nanoTime();
    }

    @Override
    public void close() {
        tap.close();
        filter.close();
        links.close();
    }
}
