package weave.gossip.ipam;

import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import weave.core.peer.PeerName;

/**
 * The fixed, aligned blocks in which members get address space. A ring never loses a token, so
 * blocks that it has already are granted again before new ones are cut.
 */
final class Blocks {
    private static final long SIZE_MIN = 8;
    private static final long SIZE_MAX = 256;

    /** A small subnet has smaller blocks, so that it still has this many. */
    private static final long COUNT_MIN = 64;

    /** Hosts that ask one donor at the same time choose among this many windows. */
    private static final int WINDOWS_MAX = 32;

    private final Ring ring;
    private final AddressRange subnet;
    private final long size;

    Blocks(Ring ring, AddressRange subnet) {
        this.ring = ring;
        this.subnet = subnet.intersection(ring.universe());
        this.size =
                Math.clamp(Long.highestOneBit(this.subnet.size() / COUNT_MIN), SIZE_MIN, SIZE_MAX);
    }

    /** The block to grant from these free addresses; empty if they have no whole one. */
    Optional<AddressRange> choose(AddressSet free) {
        return ring.entries().reversed().stream()
                .flatMap(entry -> blockAt(entry).stream())
                .filter(free::containsAll)
                .findFirst()
                .or(() -> highest(free).findFirst());
    }

    /** Whether an owner has an unused block with its own tokens, and can spare it. */
    boolean hasReusable(PeerName owner, long free) {
        return free >= 2 * size
                && ring.entries().stream()
                        .filter(entry -> entry.peer().equals(owner) && entry.free() == size)
                        .anyMatch(entry -> blockAt(entry).isPresent());
    }

    /**
     * The range to request from a donor that knows no blocks. It grants half of what is free in a
     * range, so the range spans two free blocks.
     */
    Optional<AddressRange> window(AddressSet free, RandomGenerator random) {
        List<AddressRange> blocks = highest(free).limit(2 * WINDOWS_MAX).toList();
        if (blocks.size() < 2) {
            return Optional.empty();
        }
        int upper = 2 * random.nextInt(blocks.size() / 2);
        return Optional.of(
                new AddressRange(blocks.get(upper + 1).start(), blocks.get(upper).end()));
    }

    /** The block that begins at an entry's token and ends at another token. */
    private Optional<AddressRange> blockAt(RingEntry entry) {
        long end = entry.token() + size;
        boolean isBlock =
                entry.token() % size == 0
                        && entry.token() >= subnet.start()
                        && end <= subnet.end()
                        && (end == ring.universe().end() || ring.entryAt(end).isPresent());
        return isBlock ? Optional.of(new AddressRange(entry.token(), end)) : Optional.empty();
    }

    /** The whole blocks in a set, descending, because owners allocate from below. */
    private Stream<AddressRange> highest(AddressSet free) {
        return free.ranges(subnet).reversed().stream()
                .flatMap(piece ->
                        Stream.iterate(
                                piece.end() / size * size - size,
                                start -> start >= piece.start(),
                                start -> start - size))
                .map(start -> new AddressRange(start, start + size));
    }
}
