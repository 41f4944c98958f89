package weave.gossip.ipam;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Quarantines the addresses that are freed while a peer forwards without its daemon, until no such
 * peer is left. A new workload with one of them would have its predecessor's permissions there.
 */
public final class UnattendedQuarantine implements Quarantine {
    /**
     * A peer's policies keep a workload for up to two minutes after its host has fallen silent, and
     * the peer is found unattended some seconds after its daemon has exited.
     */
    static final long LOOK_BACK_NANOS = TimeUnit.SECONDS.toNanos(150);

    /** Within this time the probes of a restarted daemon have found the unattended peers. */
    private static final long START_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final int RANGE_LENGTH = 2 * Long.BYTES;

    private record Release(List<AddressRange> addresses, long atNanos) {}

    private final BooleanSupplier isAnyUnattended;
    private final LongSupplier nanoTime;
    private final Consumer<byte[]> save;
    private final long startNanos;
    private final Deque<Release> recent = new ArrayDeque<>();
    private final AddressSet held = new AddressSet();

    /**
     * @param saved what the previous process passed to {@code save} last; may be empty
     */
    public UnattendedQuarantine(
            BooleanSupplier isAnyUnattended,
            LongSupplier nanoTime,
            byte[] saved,
            Consumer<byte[]> save) {
        this.isAnyUnattended = isAnyUnattended;
        this.nanoTime = nanoTime;
        this.save = save;
        this.startNanos = nanoTime.getAsLong();
        ByteBuffer ranges = ByteBuffer.wrap(saved);
        while (ranges.remaining() >= RANGE_LENGTH) {
            held.add(new AddressRange(ranges.getLong(), ranges.getLong()));
        }
    }

    @Override
    public void freed(List<AddressRange> addresses) {
        recent.addLast(new Release(addresses, nanoTime.getAsLong()));
        update();
    }

    @Override
    public List<AddressRange> addresses() {
        update();
        return held.ranges();
    }

    /** To be called whenever the unattended peers change. */
    public void update() {
        long now = nanoTime.getAsLong();
        while (!recent.isEmpty() && now - recent.getFirst().atNanos() > LOOK_BACK_NANOS) {
            recent.removeFirst();
        }
        long before = held.size();
        if (isAnyUnattended.getAsBoolean()) {
            recent.forEach(release -> release.addresses().forEach(held::add));
            recent.clear();
        } else if (now - startNanos > START_NANOS) {
            held.clear();
        }
        if (held.size() != before) {
            List<AddressRange> ranges = held.ranges();
            ByteBuffer value = ByteBuffer.allocate(ranges.size() * RANGE_LENGTH);
            ranges.forEach(range -> value.putLong(range.start()).putLong(range.end()));
            save.accept(value.array());
        }
    }
}
