package weave.tools.cli.diagnosis;

import static weave.tools.cli.command.CommandException.requireSuccess;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import weave.linux.LinuxException;
import weave.tools.cli.capture.AttachedContainer;
import weave.tools.cli.capture.CaptureSession;
import weave.tools.cli.capture.DaemonMacSource;
import weave.tools.cli.capture.FrameFilter;
import weave.tools.cli.capture.MacOwnerCache;
import weave.tools.cli.client.ReportClient;
import weave.tools.cli.client.WeaveClient;
import weave.tools.cli.command.CommandException;
import weave.tools.cli.command.ExitStatus;
import weave.tools.cli.command.Subcommand;
import weave.tools.support.FileTrouble;

/** {@code weave capture}. */
@Command(
        name = "capture",
        description = "Captures this host's overlay traffic in pcapng format.",
        footer = {
            "",
            "Each frame is captured once, on any datapath, including fast datapath traffic that"
                    + " tcpdump does not see on the bridge. The interface name in the capture"
                    + " identifies the sender: a local container or a remote host. Ctrl-C stops the"
                    + " capture.",
            "",
            "Examples:",
            "  weave capture | tshark -r -",
            "  weave capture | wireshark -k -i -",
            "  weave capture --container web -w web.pcapng",
            "  weave capture --peer host3 -c 100 -w - | tshark -r - -Y icmp"
        })
final class CaptureCommand extends Subcommand {
    private static final int LENGTH_MIN = 14;
    private static final int END_SECONDS = 3;
    private static final Path STDOUT = Path.of("/proc/self/fd/1");

    @Option(
            names = "--peer",
            paramLabel = "<peer>",
            description = "Capture only frames from or to this peer, given by name or nickname.")
    private String peer;

    @Option(
            names = "--container",
            paramLabel = "<container>",
            description =
                    "Capture only frames from or to this container, given as for weave attach or by"
                            + " IP address.")
    private String container;

    @Option(
            names = {"-w", "--write"},
            paramLabel = "<file>",
            description = "Output file; - for stdout. [-]")
    private String file = "-";

    @Option(
            names = {"-c", "--count"},
            paramLabel = "<n>",
            description = "Stop after this number of frames; 0 for no limit. [0]")
    private long count;

    @Option(
            names = {"-s", "--snaplen"},
            paramLabel = "<bytes>",
            description = "Snapshot length: maximum bytes captured per frame, 14 or more. [all]")
    private int length = CaptureSession.LENGTH_MAX;

    @Override
    public Integer call() throws IOException {
        refuseIf(count < 0, "--count: want 0 or more");
        refuseIf(length < LENGTH_MIN, "--snaplen: " + length + ": want 14 or more");
        refuseIf(
                file.equals("-") && isTerminal(),
                "stdout is a terminal: use -w <file>, or pipe to tshark -r -");
        ReportClient report = weave.report();
        FrameFilter selection = selection(report);
        String bridge = report.bridge().orElse("weave");
        MacOwnerCache directory =
                new MacOwnerCache(new DaemonMacSource(weave.client(), report.name()));
        int wanted = Math.min(length, CaptureSession.LENGTH_MAX);
        try (FileChannel out = open();
                CaptureSession capture =
                        new CaptureSession(bridge, report.port(), wanted, directory, selection)) {
            weave.complain("capturing on " + bridge + "; press Ctrl-C to stop");
            return run(capture, out);
        } catch (FileSystemException e) {
            throw new CommandException("cannot write " + file + ": " + FileTrouble.reason(e));
        } catch (LinuxException refused) {
            throw new CommandException(refused.getMessage() + (isRoot() ? "" : "; run it as root"));
        }
    }

    /** Whoever interrupts it gets the sum, too, and a file that is whole. */
    private int run(CaptureSession capture, FileChannel out) {
        CountDownLatch end = new CountDownLatch(1);
        Thread interrupted =
                new Thread(
                        () -> {
                            capture.stop();
                            await(end);
                        },
                        "weave-capture-end");
        Runtime.getRuntime().addShutdownHook(interrupted);
        try {
            boolean isWhole = write(capture, out);
            weave.complain(
                    capture.count() + " frames, " + capture.lost() + " dropped by the kernel");
            return isWhole ? ExitStatus.OK : ExitStatus.FAILED;
        } finally {
            end.countDown();
        }
    }

    private boolean write(CaptureSession capture, FileChannel out) {
        try {
            capture.run(out, count);
            return true;
        } catch (IOException e) {
            if (file.equals("-")) {
                // Whoever read it has had enough.
                return true;
            }
            weave.complain("cannot write " + file + ": " + e.getMessage());
            return false;
        }
    }

    private static void await(CountDownLatch end) {
        try {
            if (!end.await(END_SECONDS, TimeUnit.SECONDS)) {
                System.err.println("weave: timed out writing the remaining frames");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private FileChannel open() throws IOException {
        if (file.equals("-")) {
            return new FileOutputStream(FileDescriptor.out).getChannel();
        }
        // What containers say is nobody else's business.
        return FileChannel.open(
                Path.of(file),
                Set.of(
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.TRUNCATE_EXISTING),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }

    private FrameFilter selection(ReportClient report) throws IOException {
        FrameFilter selection =
                peer == null ? FrameFilter.ALL : FrameFilter.ofPeer(peerName(report));
        return container == null
                ? selection
                : selection.and(FrameFilter.ofContainer(containerMacs()));
    }

    private String peerName(ReportClient report) throws IOException {
        List<String> names =
                report.nickNames().entrySet().stream()
                        .filter(one -> one.getKey().equals(peer) || one.getValue().equals(peer))
                        .map(Map.Entry::getKey)
                        .toList();
        if (names.isEmpty()) {
            throw new CommandException("no such peer: " + peer);
        }
        if (names.size() > 1) {
            throw new CommandException(
                    peer
                            + " is ambiguous ("
                            + String.join(" and ", names)
                            + "): use the peer name");
        }
        return names.getFirst();
    }

    private Set<Long> containerMacs() throws IOException {
        WeaveClient client = weave.client();
        List<AttachedContainer> found =
                AttachedContainer.all(client).stream().filter(one -> one.has(container)).toList();
        if (found.isEmpty()) {
            found = AttachedContainer.parse(requireSuccess(client.attached(List.of(container))));
        }
        if (found.isEmpty()) {
            throw new CommandException(container + " is not attached");
        }
        return found.stream().map(AttachedContainer::mac).collect(Collectors.toSet());
    }

    private static boolean isTerminal() {
        try {
            String target = STDOUT.toRealPath().toString();
            return target.startsWith("/dev/pts/") || target.startsWith("/dev/tty");
        } catch (IOException aPipe) {
            return false;
        }
    }
}
