package weave.core.dataplane;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import weave.core.frame.HugePageSizes;
import weave.core.frame.PageKind;
import weave.core.tuning.IdleMode;
import weave.core.tuning.Tuning;
import weave.core.udp.SocketOptions;
import weave.linux.Errno;

/**
 * What has become of the {@link Tuning}: the settings in force, for status pages, and what the
 * kernel lacks for the others, for the log.
 */
final class TuningOutcome {
    private static final Path TRANSPARENT = Path.of("/sys/kernel/mm/transparent_hugepage/enabled");
    private static final Path POLL_BUSILY = Path.of("/proc/sys/net/core/busy_poll");

    private final Tuning tuning;
    private final SocketOptions socket;
    private final PageKind pages;
    private final boolean segmentsUdp;
    private final Map<String, String> threads = new LinkedHashMap<>();

    /**
     * @param pages the kind of pages that the memory of frames lies in
     * @param segmentsUdp whether the local port takes UDP super-frames
     */
    TuningOutcome(Tuning tuning, SocketOptions socket, PageKind pages, boolean segmentsUdp) {
        this.tuning = tuning;
        this.socket = socket;
        boolean none = pages == PageKind.TRANSPARENT && read(TRANSPARENT).contains("[never]");
        this.pages = none ? PageKind.SMALL : pages;
        this.segmentsUdp = segmentsUdp;
    }

    /**
     * Notes which processors a thread is bound to; none if it may run on any. To be called before
     * the threads start.
     */
    void addThread(String name, List<Integer> cpus) {
        threads.put(name, cpus.isEmpty() ? "any" : commaSeparated(cpus));
    }

    /** The settings in force, by name. */
    Map<String, String> settings() {
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put(
                "Batch",
                tuning.captureBatch() + " captured, " + tuning.receiveBatch() + " received");
        settings.put("Queues", Integer.toString(tuning.queues()));
        settings.put("Idle", lowerCase(tuning.idle()));
        settings.put("Threads", lowerCase(tuning.threads()));
        List<String> bound = new ArrayList<>();
        threads.forEach((name, cpus) -> bound.add(name + ": " + cpus));
        settings.put("CPUs", String.join("; ", bound));
        settings.put("Pages", lowerCase(pages));
        settings.put("BusyPoll", busyPoll());
        settings.put(
                "SocketBuffers",
                socket.receiveBufferLength()
                        + " to receive, "
                        + socket.sendBufferLength()
                        + " to send");
        settings.put("Offloads", offloads());
        settings.put("ArpAnswers", tuning.answersArp() ? "on" : "off");
        settings.put("Dscp", tuning.dscp().toString());
        return Collections.unmodifiableMap(settings);
    }

    private String busyPoll() {
        if (tuning.busyPollMicros() == 0) {
            return "off";
        }
        return socket.busyPollErrno() == 0
                ? tuning.busyPollMicros() + " us"
                : "refused: " + Errno.describe(socket.busyPollErrno());
    }

    private String offloads() {
        if (!tuning.offloads()) {
            return "off";
        }
        List<String> used = new ArrayList<>(List.of("checksum", "TSO"));
        if (segmentsUdp) {
            used.add("USO");
        }
        if (socket.segmentErrno() == 0) {
            used.add("UDP_SEGMENT");
        }
        if (socket.joinErrno() == 0) {
            used.add("UDP_GRO");
        }
        return String.join(", ", used);
    }

    /** One line for each setting that this kernel cannot provide; none on a recent kernel. */
    List<String> shortfalls() {
        List<String> lines = new ArrayList<>();
        addBuffers(lines);
        addPages(lines);
        addBusyPoll(lines);
        if (tuning.offloads()) {
            addOffloads(lines);
        }
        return lines;
    }

    private void addBuffers(List<String> lines) {
        int wanted = tuning.socketBufferLength();
        int got = Math.min(socket.receiveBufferLength(), socket.sendBufferLength());
        if (got < wanted) {
            lines.add(
                    "--socket-buffers: the kernel grants %d bytes of %d: without CAP_NET_ADMIN,"
                                    .formatted(got, wanted)
                            + " net.core.rmem_max and wmem_max are the limit");
        }
    }

    private void addPages(List<String> lines) {
        if (!tuning.hugePages() || pages == PageKind.HUGE) {
            return;
        }
        String reason =
                "--huge-pages: not enough 2 MB huge pages are reserved (%s)"
                        .formatted(HugePageSizes.ofKernel().reservingSetting());
        lines.add(
                pages == PageKind.TRANSPARENT
                        ? reason + "; using transparent huge pages where available"
                        : reason + ", and " + TRANSPARENT + " is set to never: using normal pages");
    }

    private void addBusyPoll(List<String> lines) {
        if (tuning.busyPollMicros() == 0) {
            return;
        }
        if (socket.busyPollErrno() != 0) {
            lines.add(
                    "--busy-poll: rejected by the kernel: "
                            + Errno.describe(socket.busyPollErrno()));
        } else if (tuning.idle() == IdleMode.BLOCK && read(POLL_BUSILY).strip().equals("0")) {
            lines.add(
                    "--busy-poll: net.core.busy_poll is 0, so the kernel polls the NIC only during"
                            + " receive calls, not while the dataplane is blocked");
        }
    }

    private void addOffloads(List<String> lines) {
        if (!segmentsUdp) {
            lines.add(
                    "the TAP device does not support UDP segmentation offload: requires Linux 6.2"
                            + " or later");
        }
        if (socket.segmentErrno() != 0) {
            lines.add(cutsNothingLine(socket.segmentErrno()));
        }
        if (socket.joinErrno() != 0) {
            lines.add(
                    "UDP receive offload (UDP_GRO) is unavailable: "
                            + Errno.describe(socket.joinErrno()));
        }
    }

    private static String cutsNothingLine(int errno) {
        return "UDP segmentation offload (UDP_SEGMENT) is unavailable, sending datagrams"
                + " individually: "
                + Errno.describe(errno);
    }

    private static String commaSeparated(List<Integer> numbers) {
        return String.join(",", numbers.stream().map(Object::toString).toList());
    }

    private static String lowerCase(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            return "";
        }
    }
}
