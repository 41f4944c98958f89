package weave.xdp.socket;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.agrona.concurrent.UnsafeBuffer;
import weave.core.frame.FrameMemory;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.linux.call.CallState;
import weave.linux.call.FileDescriptor;
import weave.linux.call.Memory;
import weave.linux.call.Sockets;
import weave.linux.socket.SocketConstants;
import weave.linux.xdp.XdpConstants;
import weave.linux.xdp.XdpUmemReg;
import weave.linux.xdp.XskTxMetadata;

/**
 * Memory that the kernel and our sockets share, divided into frames. All sockets that are opened
 * with it share it, on whatever queue and interface. So a frame that one socket has received can be
 * sent by another without copying. At any time each frame is in a {@link FramePool}, with an agent,
 * or lent to the kernel by a socket.
 *
 * <pre>
 *   one frame:   | 256 bytes, the kernel's | frame as received                    |
 *                | what an agent likes  | metadata | frame to send                |
 * </pre>
 *
 * <p>Only one thread at a time may open or close sockets or take pools.
 */
public final class Umem implements AutoCloseable {
    /** The number of bytes that the kernel leaves free before a received frame. */
    public static final int HEADROOM = 256;

    /** The greatest number of sockets that share one memory. */
    public static final int SOCKETS_MAX = 127;

    private final FrameMemory memory;
    private final UnsafeBuffer buffer;
    private final byte[] holders;
    private final boolean metadata;
    private final XdpSocket[] sockets = new XdpSocket[SOCKETS_MAX];
    private int pooled;
    private boolean registersAll = true;

    /**
     * @param frameSize 2048 or 4096: see {@link ChunkSize}
     * @param hugePages whether to use huge pages, as far as the kernel has them
     * @param metadata whether frames can be sent with {@link #checksum}; needs Linux 6.11
     */
    public Umem(int frameCount, int frameSize, boolean hugePages, boolean metadata) {
        if (frameSize != ChunkSize.SMALL && frameSize != ChunkSize.LARGE) {
            throw new IllegalArgumentException(
                    "frame size must be 2048 or 4096 bytes: " + frameSize);
        }
        memory = new FrameMemory(frameCount, frameSize, hugePages);
        buffer = memory.buffer();
        holders = new byte[frameCount];
        this.metadata = metadata;
    }

    /** The memory that all frames are in. */
    public FrameMemory memory() {
        return memory;
    }

    /** Returns where the frame begins that has the byte at {@code offset}. */
    public int frame(int offset) {
        return offset & -memory.frameSize();
    }

    /** Takes the next {@code frames} frames as a pool for an agent. */
    public FramePool pool(int frames) {
        if (frames > memory.frameCount() - pooled) {
            throw new IllegalArgumentException("only " + memory.frameCount() + " frames");
        }
        FramePool pool = new FramePool(pooled, frames, memory.frameSize(), memory.frameCount());
        pooled += frames;
        return pool;
    }

    /**
     * Has the kernel compute a checksum over the end of a frame that {@link
     * TxRing#appendWithMetadata} sends, by writing {@link XskTxMetadata} before the frame. The
     * checksum of the pseudo-header must already be in the checksum's place.
     *
     * @param offset where the frame begins: a multiple of 8, with 24 free bytes before it
     * @param start where the bytes to be summed begin, from the beginning of the frame
     * @param position the place of the checksum, from {@code start}
     */
    public void checksum(int offset, int start, int position) {
        assert metadata && offset % Long.BYTES == 0;
        int base = offset - (int) XskTxMetadata.SIZE;
        buffer.putLong(base + XskTxMetadata.FLAGS_OFFSET, XdpConstants.XDP_TXMD_FLAGS_CHECKSUM);
        buffer.putShort(base + XskTxMetadata.CSUM_START_OFFSET, (short) start);
        buffer.putShort(base + XskTxMetadata.CSUM_OFFSET_OFFSET, (short) position);
    }

    /**
     * Tells whether the kernel has none of the frames: all sockets are closed or have lent none.
     */
    public boolean isWhole() {
        for (byte holder : holders) {
            if (holder != 0) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns an open socket through which one in this mode can share the memory; {@code null} if
     * there is none. A sharing socket inherits the mode, so each mode has its own registration.
     */
    XdpSocket sharable(CopyMode mode) {
        for (XdpSocket socket : sockets) {
            if (socket != null
                    && (mode == CopyMode.ANY
                            || socket.isZeroCopy() == (mode == CopyMode.ZERO_COPY))) {
                return socket;
            }
        }
        return null;
    }

    /** Whether the kernel accepts memory with metadata. It may still ignore the metadata. */
    public static boolean acceptsMetadata() {
        CallState state = new CallState();
        int type = SocketConstants.SOCK_RAW | SocketConstants.SOCK_CLOEXEC;
        try (Umem trial =
                        new Umem(1, ChunkSize.LARGE, /* hugePages= */ false, /* metadata= */ true);
                FileDescriptor socket =
                        new FileDescriptor(
                                "socket(AF_XDP)",
                                Sockets.socket(state, SocketConstants.AF_XDP, type, 0))) {
            var _ = trial.pool(1);
            trial.register(state, socket.number());
            return true;
        } catch (LinuxException _) {
            return false;
        }
    }

    /** Registers this memory with the kernel, for the first socket of a mode. */
    void register(CallState state, int fd) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment request = arena.allocate(XdpUmemReg.LAYOUT);
            XdpUmemReg.addr(request, 0, memory.address(0));
            long length = (long) (registersAll ? memory.frameCount() : pooled) * memory.frameSize();
            XdpUmemReg.len(request, 0, length);
            XdpUmemReg.chunk_size(request, 0, memory.frameSize());
            if (metadata) {
                XdpUmemReg.flags(request, 0, XdpConstants.XDP_UMEM_TX_METADATA_LEN);
                XdpUmemReg.tx_metadata_len(request, 0, (int) XskTxMetadata.SIZE);
            }
            // Without CAP_IPC_LOCK the kernel charges the memory to RLIMIT_MEMLOCK.
            Memory.lockWithoutLimit(state);
            int result =
                    Sockets.setsockopt(
                            state,
                            fd,
                            SocketConstants.SOL_XDP,
                            XdpConstants.XDP_UMEM_REG,
                            request.address(),
                            (int) XdpUmemReg.SIZE);
            String operation =
                    "register "
                            + (length >> 10)
                            + " kB of memory for frames"
                            + (metadata ? " with metadata" : "");
            if (result == -Errno.ENOBUFS) {
                throw new LinuxException(
                        operation,
                        Errno.ENOBUFS,
                        "the locked memory limit is too low; grant CAP_IPC_LOCK, or raise the limit"
                                + " with ulimit -l or systemd's LimitMEMLOCK");
            }
            LinuxException.check(operation, result);
        }
    }

    /**
     * From now on registers only the frames that pools and blocks have taken when the first socket
     * is opened. The kernel pins what is registered; the rest costs address space only.
     */
    public void registerOnlyTaken() {
        registersAll = false;
    }

    /** Adds the next {@code frames} frames to a pool. To be called only while no socket is open. */
    public void grow(FramePool pool, int frames) {
        assert sharable(CopyMode.ANY) == null : "a socket is open";
        int first = block(frames);
        for (int i = frames - 1; i >= 0; i--) {
            pool.give(first + i * memory.frameSize());
        }
    }

    /**
     * Takes frames in a row as a block for an agent, for data that is longer than a frame or has to
     * wait for a free one. These frames are never in a pool.
     *
     * @return where the first one begins
     */
    public int block(int frames) {
        if (frames > memory.frameCount() - pooled) {
            throw new IllegalArgumentException("only " + memory.frameCount() + " frames");
        }
        int first = pooled;
        pooled += frames;
        return first * memory.frameSize();
    }

    /** Tells whether frames can be sent with {@link #checksum}. */
    public boolean hasMetadata() {
        return metadata;
    }

    /** Returns a number, from 0, for a socket that is being opened. */
    int join(XdpSocket socket) {
        for (int i = 0; i < sockets.length; i++) {
            if (sockets[i] == null) {
                sockets[i] = socket;
                return i;
            }
        }
        throw new IllegalStateException("more than " + SOCKETS_MAX + " sockets");
    }

    /**
     * Makes loans for a socket.
     *
     * @param number tells these loans from all others, from 1
     */
    FrameLoans loans(int number) {
        return new FrameLoans(holders, number, memory.frameSize());
    }

    void leave(XdpSocket socket) {
        for (int i = 0; i < sockets.length; i++) {
            if (sockets[i] == socket) {
                sockets[i] = null;
            }
        }
    }

    /** Frees the memory. To be called after all sockets are closed. */
    @Override
    public void close() {
        assert sharable(CopyMode.ANY) == null : "a socket is open";
        memory.close();
    }
}
