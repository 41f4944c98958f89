package weave.tools.cli;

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
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;
import weave.linux.LinuxException;
import weave.tools.cli.capture.AttachedContainer;
import weave.tools.cli.capture.CaptureSession;
import weave.tools.cli.capture.DaemonMacSource;
import weave.tools.cli.capture.FrameFilter;
import weave.tools.cli.capture.MacOwnerCache;
import weave.tools.cli.client.ReportClient;
import weave.tools.support.FileTrouble;
import weave.tools.support.http.BareHttp;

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
final class CaptureCommand implements Callable<Integer> {
    private static final int LENGTH_MIN = 14;
    private static final int LENGTH_MAX = 1 << 17;
    private static final int END_SECONDS = 3;
    private static final Path STDOUT = Path.of("/proc/self/fd/1");

    @ParentCommand private WeaveCommand weave;
    @Spec private CommandSpec spec;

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
    private int length = LENGTH_MAX;

    @Override
    public Integer call() throws IOException {
        check(count < 0, "--count: want 0 or more");
        check(length < LENGTH_MIN, "--snaplen: " + length + ": want 14 or more");
        check(
                file.equals("-") && isTerminal(),
                "stdout is a terminal: use -w <file>, or pipe to tshark -r -");
        ReportClient report = weave.report();
        Optional<FrameFilter> selection = selection(report);
        if (selection.isEmpty()) {
            return WeaveCommand.FAILED;
        }
        String bridge = report.bridge().orElse("weave");
        MacOwnerCache directory =
                new MacOwnerCache(new DaemonMacSource(weave.client(), report.name()));
        int wanted = Math.min(length, LENGTH_MAX);
        try (FileChannel out = open();
                CaptureSession capture =
                        new CaptureSession(
                                bridge, report.port(), wanted, directory, selection.get())) {
            weave.complain("capturing on " + bridge + "; press Ctrl-C to stop");
            return run(capture, out);
        } catch (FileSystemException e) {
            weave.complain("cannot write " + file + ": " + FileTrouble.reason(e));
        } catch (LinuxException refused) {
            weave.complain(refused.getMessage() + (isRoot() ? "" : "; run it as root"));
        }
        return WeaveCommand.FAILED;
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
            return isWhole ? WeaveCommand.OK : WeaveCommand.FAILED;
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

    /** What was asked for; empty if there is no such peer or container, which is said. */
    private Optional<FrameFilter> selection(ReportClient report) throws IOException {
        FrameFilter selection = FrameFilter.ALL;
        if (peer != null) {
            List<String> names =
                    report.nickNames().entrySet().stream()
                            .filter(one -> one.getKey().equals(peer) || one.getValue().equals(peer))
                            .map(Map.Entry::getKey)
                            .toList();
            if (names.size() != 1) {
                weave.complain(
                        names.isEmpty()
                                ? "no such peer: " + peer
                                : peer
                                        + " is ambiguous ("
                                        + String.join(" and ", names)
                                        + "): use the peer name");
                return Optional.empty();
            }
            selection = selection.and(FrameFilter.ofPeer(names.getFirst()));
        }
        if (container != null) {
            Set<Long> macs = macsOfContainer();
            if (macs.isEmpty()) {
                return Optional.empty();
            }
            selection = selection.and(FrameFilter.ofContainer(macs));
        }
        return Optional.of(selection);
    }

    /** Its MAC addresses; none if there is no such container here, which is said. */
    private Set<Long> macsOfContainer() throws IOException {
        List<AttachedContainer> found =
                everyone().stream().filter(one -> one.has(container)).toList();
        if (found.isEmpty()) {
            BareHttp.Reply answer = weave.client().attached(List.of(container));
            if (!answer.isSuccess()) {
                weave.print(answer);
                return Set.of();
            }
            found = AttachedContainer.parse(answer.body());
            if (found.isEmpty()) {
                weave.complain(container + " is not attached");
            }
        }
        return found.stream().map(AttachedContainer::mac).collect(Collectors.toSet());
    }

    private List<AttachedContainer> everyone() throws IOException {
        BareHttp.Reply answer = weave.client().attached(List.of());
        return answer.isSuccess() ? AttachedContainer.parse(answer.body()) : List.of();
    }

    private void check(boolean isWrong, String line) {
        if (isWrong) {
            throw new ParameterException(spec.commandLine(), line);
        }
    }

    private static boolean isRoot() {
        return System.getProperty("user.name").equals("root");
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
