package weave.core.forward;

import java.util.Arrays;
import weave.core.control.ForwardingSnapshot;

/**
 * Which MAC address lives at which peer. One agent writes, others read without locks.
 *
 * <p>This is open addressing over tables of a fixed size. A forgotten slot has no peer but keeps
 * its MAC until another one takes the slot, so that a chain of probes never breaks. A reader checks
 * the MAC again after reading the peer, because the slot may have changed hands in between.
 */
public final class MacTable {
    /** MACs are stored with this bit set, so that 00:00:00:00:00:00 differs from an empty slot. */
    private static final long TAKEN = 1L << 48;

    /**
     * A time is renewed only when it is older than this, so that the cache line of a busy address
     * does not travel between the processors with every frame.
     */
    private static final long SEEN_RESOLUTION_NANOS = 1_000_000;

    /** How many slots are looked at to find out who has the most addresses. */
    private static final int SAMPLE = 256;

    /** Peers are told apart by this many numbers, so some of them share one. */
    private static final int SHARES = 1024;

    /** A scan skips blocks of 64 slots that were never used. */
    private static final int BLOCK_SHIFT = 6;

    private static final long NOBODY = 0;
    private static final long MULTICAST = 1L << 40;

    /** The bits that a key other than a MAC may use. */
    static final long KEY_BITS = ~(TAKEN | MULTICAST);

    private final int sizeMax;
    private final int mask;
    private final SparseLongs macs;
    private final SparseLongs peers;
    private final SparseLongs seenNanos;

    /** For each block, 1 if one of its slots has ever had a peer. */
    private final SparseLongs usedBlocks;

    /** How many addresses of a sample belong to the peers with each number. */
    private final short[] shares = new short[SHARES];

    /** Where the next sample begins. */
    private int sampleSlot;

    private int size;

    /** A table for {@code sizeMax} addresses. */
    public MacTable(int sizeMax) {
        this.sizeMax = sizeMax;
        int slots = Integer.highestOneBit(Math.max(16, sizeMax) * 2 - 1) << 1;
        mask = slots - 1;
        macs = new SparseLongs(slots);
        peers = new SparseLongs(slots);
        seenNanos = new SparseLongs(slots);
        usedBlocks = new SparseLongs((mask >> BLOCK_SHIFT) + 1);
    }

    /**
     * Learns that {@code mac} was seen at {@code peer}. Multicast addresses are no source and are
     * not learned. Called by the writer only.
     *
     * @return whether the address is known now; not when the table is full
     */
    public boolean learn(long mac, long peer, long nowNanos) {
        if ((mac & MULTICAST) != 0) {
            return false;
        }
        int slot = writerSlot(mac);
        if (slot < 0) {
            return false;
        }
        if (peers.get(slot) == peer) {
            if (nowNanos - seenNanos.get(slot) >= SEEN_RESOLUTION_NANOS) {
                seenNanos.setOpaque(slot, nowNanos);
            }
            return true;
        }
        seenNanos.setOpaque(slot, nowNanos);
        if (peers.get(slot) == NOBODY) {
            if (size == sizeMax) {
                return false;
            }
            size++;
            usedBlocks.setOpaque(slot >> BLOCK_SHIFT, 1);
            macs.setRelease(slot, mac | TAKEN);
        }
        peers.setRelease(slot, peer);
        return true;
    }

    /**
     * Learns as {@link #learn} does, also when the table is full. Then the peer with the most
     * addresses loses one that was not seen for long. So one that shows ever new addresses does so
     * at its own expense. Called by the writer only.
     */
    public void learnAlways(long mac, long peer, long nowNanos) {
        if (!learn(mac, peer, nowNanos) && size == sizeMax && (mac & MULTICAST) == 0) {
            makeRoom();
            learn(mac, peer, nowNanos);
        }
    }

    /** The peer at which {@code mac} lives, or 0. May be called on any thread. */
    public long peerOf(long mac) {
        int slot = readerSlot(mac);
        if (slot < 0) {
            return NOBODY;
        }
        long peer = peers.getAcquire(slot);
        boolean same = macs.getAcquire(slot) == (mac | TAKEN);
        return same ? peer : NOBODY;
    }

    /**
     * The peer at which {@code mac} lives if it was seen within {@code ageNanosMax} before {@code
     * nowNanos}, else 0.
     */
    public long peerOf(long mac, long nowNanos, long ageNanosMax) {
        int slot = readerSlot(mac);
        if (slot < 0 || nowNanos - seenNanos.getOpaque(slot) > ageNanosMax) {
            return NOBODY;
        }
        return peerOf(mac);
    }

    /**
     * When {@code mac} was seen last, by {@link System#nanoTime()}; 0 if it never was. May be
     * called on any thread.
     */
    public long seenNanos(long mac) {
        int slot = readerSlot(mac);
        return slot < 0 ? 0 : seenNanos.getOpaque(slot);
    }

    /** Forgets one address. Called by the writer only. */
    public void forget(long mac) {
        int slot = readerSlot(mac);
        if (slot >= 0) {
            clear(slot);
        }
    }

    /**
     * Forgets the addresses of peers that are no longer in the topology; returns how many they
     * were. Called by the writer only.
     */
    public int forgetUnknown(ForwardingSnapshot snapshot) {
        int before = size;
        for (int left = size, slot = -1; left > 0; left--) {
            slot = nextTakenSlot(slot + 1);
            if (!snapshot.knows(peers.get(slot))) {
                clear(slot);
            }
        }
        return before - size;
    }

    /**
     * Forgets all addresses that were seen last more than {@code ageNanosMax} ago; returns how many
     * they were. Called by the writer only.
     */
    public int forgetOlder(long nowNanos, long ageNanosMax) {
        int before = size;
        for (int left = size, slot = -1; left > 0; left--) {
            slot = nextTakenSlot(slot + 1);
            if (nowNanos - seenNanos.get(slot) > ageNanosMax) {
                clear(slot);
            }
        }
        return before - size;
    }

    /**
     * The number of slots, for a page that looks at all: {@link #macAt} and its siblings take 0 to
     * this minus 1.
     */
    public int slots() {
        return mask + 1;
    }

    /** The first slot from this one on that has a peer, or -1. May be called on any thread. */
    public int nextTakenSlot(int first) {
        int slot = first;
        while (slot <= mask) {
            int block = slot >> BLOCK_SHIFT;
            if (usedBlocks.getOpaque(block) == 0) {
                slot = (block + 1) << BLOCK_SHIFT;
            } else if (peers.getAcquire(slot) == NOBODY) {
                slot++;
            } else {
                return slot;
            }
        }
        return -1;
    }

    /** The MAC in a slot; meaningful if {@link #peerAt} is not 0. */
    public long macAt(int slot) {
        return macs.getAcquire(slot) & ~TAKEN;
    }

    /** The peer in a slot, or 0 when the slot is free. */
    public long peerAt(int slot) {
        return peers.getAcquire(slot);
    }

    /** When the MAC in a slot was seen last, {@link System#nanoTime()}. */
    public long seenNanosAt(int slot) {
        return seenNanos.getOpaque(slot);
    }

    /** How many addresses are known; exact for the writer. */
    public int size() {
        return size;
    }

    /**
     * Forgets one address. A sample says who has the most, as addresses are spread evenly over the
     * slots.
     */
    private void makeRoom() {
        int oldest = -1;
        while (oldest < 0) {
            int first = sampleSlot;
            int count = Math.min(SAMPLE, mask + 1);
            sampleSlot = first + count & mask;
            oldest = oldest(first, count, busiest(first, count));
        }
        remove(oldest);
    }

    /** The number of the peers with the most addresses in so many slots. */
    private int busiest(int first, int count) {
        Arrays.fill(shares, (short) 0);
        int busiest = 0;
        for (int i = 0; i < count; i++) {
            long peer = peers.get(first + i & mask);
            if (peer != NOBODY) {
                int share = share(peer);
                shares[share]++;
                busiest = shares[share] > shares[busiest] ? share : busiest;
            }
        }
        return busiest;
    }

    /** The slot of that share's address that was not seen for the longest time, else -1. */
    private int oldest(int first, int count, int share) {
        int oldest = -1;
        for (int i = 0; i < count; i++) {
            int slot = first + i & mask;
            if (peers.get(slot) != NOBODY
                    && share(peers.get(slot)) == share
                    && (oldest < 0 || seenNanos.get(slot) - seenNanos.get(oldest) < 0)) {
                oldest = slot;
            }
        }
        return oldest;
    }

    private static int share(long peer) {
        return mix(peer) & SHARES - 1;
    }

    /**
     * Empties a slot. The addresses behind it that it kept from their own slots move up: in a full
     * table, forgotten slots would soon join all chains into one. A reader that looks for an
     * address at that very moment may miss it once.
     */
    private void remove(int slot) {
        peers.setRelease(slot, NOBODY);
        size--;
        int hole = slot;
        int next = hole + 1 & mask;
        for (; macs.get(next) != 0 && next != slot; next = next + 1 & mask) {
            int fromOwn = next - hash(macs.get(next) & ~TAKEN) & mask;
            if (peers.get(next) != NOBODY && fromOwn >= (next - hole & mask)) {
                move(next, hole);
                hole = next;
            }
        }
        if (next != slot) {
            macs.setRelease(hole, 0L);
        }
    }

    private void move(int from, int to) {
        seenNanos.setOpaque(to, seenNanos.get(from));
        macs.setRelease(to, macs.get(from));
        peers.setRelease(to, peers.get(from));
        peers.setRelease(from, NOBODY);
    }

    private void clear(int slot) {
        if (peers.get(slot) == NOBODY) {
            return;
        }
        peers.setRelease(slot, NOBODY);
        size--;
        emptyChainEnd(slot);
    }

    /** Makes forgotten slots at the end of a chain empty again, so that chains stay short. */
    private void emptyChainEnd(int last) {
        if (macs.get(last + 1 & mask) != 0) {
            return;
        }
        for (int slot = last;
                macs.get(slot) != 0 && peers.get(slot) == NOBODY;
                slot = slot - 1 & mask) {
            macs.setRelease(slot, 0L);
        }
    }

    /** The slot of {@code mac}, else one that it may take, else -1. */
    private int writerSlot(long mac) {
        long key = mac | TAKEN;
        int free = -1;
        for (int probe = 0, slot = hash(mac); probe <= mask; probe++, slot = slot + 1 & mask) {
            long found = macs.get(slot);
            if (found == key) {
                return slot;
            }
            if (free < 0 && peers.get(slot) == NOBODY) {
                free = slot;
            }
            if (found == 0) {
                break;
            }
        }
        return free;
    }

    private int readerSlot(long mac) {
        long key = mac | TAKEN;
        for (int probe = 0, slot = hash(mac); probe <= mask; probe++, slot = slot + 1 & mask) {
            long found = macs.getAcquire(slot);
            if (found == key) {
                return slot;
            }
            if (found == 0) {
                return -1;
            }
        }
        return -1;
    }

    private int hash(long mac) {
        return mix(mac) & mask;
    }

    private static int mix(long number) {
        return (int) (number * 0x9E37_79B9_7F4A_7C15L >>> 32);
    }
}
