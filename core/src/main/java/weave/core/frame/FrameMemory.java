package weave.core.frame;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;
import weave.linux.call.CallState;
import weave.linux.call.Memory;

/**
 * One block of memory outside the heap, divided into slots of equal length. A frame in it is an
 * offset and a length. Its pages are taken from the machine when they are first written, unless
 * they are huge: most daemons never have as much under way as there is room for. Whoever makes a
 * block closes it, after every agent that uses offsets or addresses in it has stopped.
 */
public final class FrameMemory implements AutoCloseable {
    /** A multiple of every kernel's page size. */
    private static final int PAGE_SIZE_MAX = 64 * 1024;

    private final Arena arena = Arena.ofShared();
    private final MemorySegment segment;
    private final UnsafeBuffer buffer;
    private final int frameCount;
    private final int frameSize;
    private final PageKind pages;

    /** The address of our own mapping; 0 if the memory comes from the arena. */
    private long mapping;

    private long mappingLength;

    /**
     * @param frameCount number of slots
     * @param frameSize bytes of a slot, room for headers before the frame included
     */
    public FrameMemory(int frameCount, int frameSize) {
        this(frameCount, frameSize, false);
    }

    /**
     * @param hugePages whether to use huge pages, as far as the kernel has them; {@link #pages}
     *     tells what it had
     */
    public FrameMemory(int frameCount, int frameSize, boolean hugePages) {
        this(frameCount, frameSize, hugePages ? HugePageSizes.ofKernel() : null);
    }

    /**
     * @param sizes null for small pages
     */
    FrameMemory(int frameCount, int frameSize, HugePageSizes sizes) {
        int length = Math.multiplyExact(frameCount, frameSize);
        this.frameCount = frameCount;
        this.frameSize = frameSize;
        pages = sizes != null ? mapHuge(length, sizes) : PageKind.SMALL;
        if (sizes != null && pages != PageKind.SMALL) {
            long aligned =
                    pages == PageKind.HUGE
                            ? mapping
                            : BitUtil.align(mapping, sizes.transparentAlignment());
            segment = Memory.segment(aligned, length).fill((byte) 0);
        } else if (mapping != 0 || map(new CallState(), length, 0)) {
            segment = Memory.segment(mapping, length);
        } else {
            segment = arena.allocate(length, PAGE_SIZE_MAX);
        }
        buffer = new UnsafeBuffer(segment.address(), length);
    }

    private PageKind mapHuge(long length, HugePageSizes sizes) {
        CallState state = new CallState();
        for (long size : sizes.reserved()) {
            // munmap(2) rejects a length that is not a multiple of the page size.
            int ofSize = Long.numberOfTrailingZeros(size) << Memory.MAP_HUGE_SHIFT;
            if (map(state, BitUtil.align(length, size), Memory.MAP_HUGETLB | ofSize)) {
                return PageKind.HUGE;
            }
        }
        // One huge page more, because a mapping begins anywhere and a huge page does not.
        long alignment = sizes.transparentAlignment();
        if (!map(state, BitUtil.align(length, alignment) + alignment, 0)) {
            return PageKind.SMALL;
        }
        int advised = Memory.madvise(state, mapping, mappingLength, Memory.MADV_HUGEPAGE);
        return advised < 0 ? PageKind.SMALL : PageKind.TRANSPARENT;
    }

    private boolean map(CallState state, long length, int flag) {
        int protection = Memory.PROT_READ | Memory.PROT_WRITE;
        int flags = Memory.MAP_PRIVATE | Memory.MAP_ANONYMOUS | flag;
        long address = Memory.mmap(state, 0, length, protection, flags, -1, 0);
        if (address < 0) {
            return false;
        }
        mapping = address;
        mappingLength = length;
        return true;
    }

    public MemorySegment segment() {
        return segment;
    }

    public UnsafeBuffer buffer() {
        return buffer;
    }

    /** The address of a byte of the block, for the kernel. */
    public long address(int offset) {
        return buffer.addressOffset() + offset;
    }

    /** Where slot {@code index} begins. */
    public int offset(int index) {
        assert index >= 0 && index < frameCount : index;
        return index * frameSize;
    }

    public int frameCount() {
        return frameCount;
    }

    public int frameSize() {
        return frameSize;
    }

    /** The kind of pages that the memory lies in. */
    public PageKind pages() {
        return pages;
    }

    @Override
    public void close() {
        if (mapping != 0) {
            Memory.munmap(new CallState(), mapping, mappingLength);
            mapping = 0;
        }
        arena.close();
    }
}
