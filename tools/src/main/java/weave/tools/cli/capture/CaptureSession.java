package weave.tools.cli.capture;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import weave.core.fastdp.Upcall;
import weave.core.fastdp.VxlanLayout;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.kernel.vxlan.CaptureMirror;
import weave.kernel.vxlan.device.VxlanNames;
import weave.linux.LinuxException;
import weave.linux.call.CallState;
import weave.linux.call.Memory;

/**
 * Streams the frames of a switch to a channel as they arrive. Only {@link #stop} is thread-safe. No
 * kernel state outlives the process, however it ends.
 */
public final class CaptureSession implements AutoCloseable {
    /** Enough for BIG TCP's usual packets, and the most that Wireshark and tcpdump read. */
    public static final int LENGTH_MAX = 1 << 18;

    private static final long SCAN_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long SCAN_INTERVAL_MIN_NANOS = Duration.ofMillis(20).toNanos();

    /** The time allowed for reading frames that were still queued when the capture stopped. */
    private static final long DRAIN_NANOS = Duration.ofMillis(500).toNanos();

    private static final int IDLE_POLL_MILLIS = 200;
    private static final int BUSY_POLL_MILLIS = 5;

    private final String bridge;
    private final int port;
    private final MacOwnerCache owners;
    private final FrameFilter filter;
    private final Links links = new Links();
    private final Map<Integer, InterfaceRole> roles = new HashMap<>();
    private final Map<Integer, String> names = new HashMap<>();
    private final DeduplicationBuffer pending = new DeduplicationBuffer();
    private final AtomicBoolean isStopped = new AtomicBoolean();
    private final InterfaceFilter kernelFilter;
    private final CaptureSocket socket;
    private PcapngWriter writer;
    private long scannedNanos;
    private long count;
    private long countMax;

    /**
     * Opens the capture socket.
     *
     * @param bridge the bridge to which containers are attached
     * @param port the mesh port
     * @param length the snapshot length in bytes
     * @throws weave.linux.LinuxException if the socket or its filter cannot be set up
     */
    public CaptureSession(
            String bridge, int port, int length, MacOwnerCache owners, FrameFilter filter) {
        this.bridge = bridge;
        this.port = port;
        this.owners = owners;
        this.filter = filter;
        // Kernels before 5.11 count maps and programs as locked memory.
        Memory.lockWithoutLimit(new CallState());
        kernelFilter = new InterfaceFilter(length);
        scanInterfaces();
        socket = new CaptureSocket(kernelFilter);
    }

    /**
     * Writes frames until the capture is stopped or the limit is reached.
     *
     * @param limit the number of frames to write; 0 for no limit
     * @throws IOException if writing fails, for example because the reader has exited
     */
    public void run(WritableByteChannel out, long limit) throws IOException {
        countMax = limit == 0 ? Long.MAX_VALUE : limit;
        writer = new PcapngWriter(out);
        while (!isStopped.get() && count < countMax) {
            socket.receive(this::accept, pending.isEmpty() ? IDLE_POLL_MILLIS : BUSY_POLL_MILLIS);
            if (System.nanoTime() - scannedNanos > SCAN_INTERVAL_NANOS) {
                scanInterfaces();
            }
            release(System.nanoTime());
        }
        long end = System.nanoTime() + DRAIN_NANOS;
        while (count < countMax && System.nanoTime() < end && socket.receive(this::accept, 0) > 0) {
            release(System.nanoTime());
        }
        release(System.nanoTime() + DRAIN_NANOS);
    }

    private void release(long nowNanos) throws IOException {
        try {
            pending.release(nowNanos, this::write);
        } catch (UncheckedIOException refused) {
            throw refused.getCause();
        }
        writer.flush();
    }

    /** Makes {@link #run} return soon. May be called on any thread. */
    public void stop() {
        isStopped.set(true);
    }

    /** The number of frames written. */
    public long count() {
        return count;
    }

    /** The number of frames that the kernel dropped for lack of buffer space. */
    public long lost() {
        return socket.lost();
    }

    private void accept(CapturedFrame frame) {
        if (!roles.containsKey(frame.link())
                && System.nanoTime() - scannedNanos > SCAN_INTERVAL_MIN_NANOS) {
            scanInterfaces();
        }
        InterfaceRole role = roles.getOrDefault(frame.link(), InterfaceRole.NONE);
        if (!role.captures(frame)) {
            return;
        }
        if (role == InterfaceRole.UPCALL) {
            boolean isIpv6 = ByteBuffer.wrap(frame.bytes()).getInt() == Upcall.IPV6_MAGIC;
            pending.remove(frame, isIpv6 ? Upcall.IPV6_HEADER_LENGTH : Upcall.HEADER_LENGTH);
        } else if (!frame.isHeartbeat()) {
            pending.add(frame, System.nanoTime());
        }
    }

    private void write(CapturedFrame frame) {
        InterfaceRole role = roles.getOrDefault(frame.link(), InterfaceRole.NONE);
        if (count < countMax && filter.matches(frame, role, owners)) {
            try {
                writer.write(sender(frame, role), frame);
                count++;
            } catch (IOException refused) {
                throw new UncheckedIOException(refused);
            }
        }
    }

    private SenderLabel sender(CapturedFrame frame, InterfaceRole role) {
        MacOwnerCache.Owner owner = owners.find(frame.source());
        return owner != null
                ? owner.sender()
                : new SenderLabel(
                        role == InterfaceRole.OTHER_HOSTS
                                ? "another host"
                                : names.getOrDefault(frame.link(), "?"),
                        "");
    }

    /** Reclassifies the host's interfaces and updates the kernel's kernelFilter. */
    private void scanInterfaces() {
        List<Link> all = links.all();
        Map<Integer, InterfaceRole> now = InterfaceRole.of(all, bridge, port);
        now.forEach((link, role) -> {
            if (roles.put(link, role) != role) {
                kernelFilter.set(link, role);
            }
        });
        roles.keySet()
                .removeIf(link -> {
                    boolean isGone = !now.containsKey(link);
                    if (isGone) {
                        kernelFilter.remove(link);
                    }
                    return isGone;
                });
        names.clear();
        all.forEach(link -> names.put(link.index(), link.name()));
        String vxlan = VxlanNames.devices(port + VxlanLayout.PORT_OFFSET).getFirst();
        all.stream().filter(link -> link.name().equals(vxlan)).forEach(this::requestMirror);
        scannedNanos = System.nanoTime();
    }

    private void requestMirror(Link vxlan) {
        try {
            CaptureMirror.request(bridge, vxlan.index());
        } catch (LinuxException refused) {
            // A restarting daemon replaces its programs; the next scan finds the new ones.
        }
    }

    @Override
    public void close() {
        socket.close();
        kernelFilter.close();
        links.close();
    }
}
