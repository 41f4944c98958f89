package weave.tools.tune;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import weave.kernel.link.Link;
import weave.kernel.uplink.UplinkPath;
import weave.kernel.uplink.XdpFeatures;
import weave.linux.process.ProgramResult;
import weave.linux.process.ProgramResult.Ending;
import weave.linux.process.ProgramRun;
import weave.tools.support.TerminalText;

/**
 * The files and programs through which a host is inspected and changed.
 *
 * @param root the directory that holds {@code sys}, {@code proc}, {@code etc} and {@code run}
 * @param zeroCopy whether the interface with an index has AF_XDP zero copy, if that is known
 * @param multiBuffer whether its zero-copy frames may span several buffers
 * @param bigTcp probes the kernel
 * @param probe measures the path MTU along a route
 */
public record HostAccess(
        Path root,
        Programs programs,
        Uplinks uplinks,
        IntFunction<Optional<Boolean>> zeroCopy,
        IntPredicate multiBuffer,
        Supplier<BigTcpScope> bigTcp,
        Function<Route, PathMtu> probe) {
    /** Runs programs to their end. */
    public interface Programs {
        /**
         * Returns the output.
         *
         * @throws IOException if the program is missing or fails
         */
        String run(List<String> command) throws IOException;
    }

    /** The host's routes and the devices below them. */
    public interface Uplinks {
        /** All paths to a peer, the kernel's choice first. */
        List<UplinkPath> paths(InetAddress peer);

        /** The next hops of all default routes. */
        List<UplinkPath> defaultPaths();

        /** The highest NICs at or below an interface. */
        List<Link> nics(String device, Predicate<Link> isNic);
    }

    /** An ordinary user's PATH lacks these on Debian. */
    private static final List<String> SYSTEM_FOLDERS = List.of("/usr/sbin", "/sbin");

    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final int OUTPUT_LENGTH_MAX = 16 << 20;

    public static HostAccess local() {
        return new HostAccess(
                Path.of("/"),
                HostAccess::execute,
                new KernelUplinks(),
                XdpFeatures::hasZeroCopy,
                XdpFeatures::hasMultiBufferZeroCopy,
                BigTcpScope::probe,
                PathMtuProbe::measure);
    }

    /** The same host for an inspection that sends no packets, and so measures no path. */
    public HostAccess withoutProbes() {
        return new HostAccess(
                root, programs, uplinks, zeroCopy, multiBuffer, bigTcp, PathMtu::skipped);
    }

    private static String execute(List<String> command) throws IOException {
        List<String> whole = new ArrayList<>(command);
        whole.set(0, locate(command.getFirst()));
        ProcessBuilder builder = new ProcessBuilder(whole).redirectErrorStream(true);
        ProgramResult result =
                new ProgramRun(builder, TIMEOUT, OUTPUT_LENGTH_MAX).runUninterruptibly();
        if (result.ending() != Ending.EXITED) {
            boolean isLate = result.ending() == Ending.TIMED_OUT;
            throw new IOException(
                    command.getFirst() + (isLate ? " timed out" : ": its output is too long"));
        }
        String output = result.output();
        if (result.status() != 0) {
            throw new IOException(TerminalText.oneLine(output.strip().replace("\n", "; ")));
        }
        return output;
    }

    private static String locate(String program) throws IOException {
        String path = System.getenv().getOrDefault("PATH", "");
        return Stream.concat(Stream.of(path.split(":")), SYSTEM_FOLDERS.stream())
                .filter(folder -> folder.startsWith("/"))
                .map(folder -> Path.of(folder, program))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> new IOException(program + " is not installed"))
                .toString();
    }

    /** A program's output; empty if it is missing or fails. */
    String query(String... command) {
        try {
            return programs.run(List.of(command));
        } catch (IOException _) {
            return "";
        }
    }

    Path path(String absolute) {
        return root.resolve(absolute.substring(1));
    }

    boolean exists(String file) {
        return Files.exists(path(file));
    }

    /** A file's text without surrounding whitespace; empty if it cannot be read. */
    String read(String file) {
        // A sysctl returns its value to the first read only, so that must be a long one.
        try (Stream<String> lines = Files.lines(path(file), UTF_8)) {
            return String.join("\n", lines.toList()).strip();
        } catch (IOException | UncheckedIOException _) {
            return "";
        }
    }

    /** The number in a file; -1 if it has none. */
    long number(String file) {
        String text = read(file);
        return text.matches("[0-9]{1,18}") ? Long.parseLong(text) : -1;
    }

    void write(String file, String value) throws IOException {
        Files.writeString(
                path(file),
                value + "\n",
                StandardOpenOption.WRITE,
                StandardOpenOption.TRUNCATE_EXISTING);
    }

    /** The names in a directory that match, with numbers in ascending order. */
    List<String> list(String folder, String pattern) {
        try (Stream<Path> files = Files.list(path(folder))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.matches(pattern))
                    .sorted((a, b) ->
                            a.length() == b.length() ? a.compareTo(b) : a.length() - b.length())
                    .toList();
        } catch (IOException | UncheckedIOException _) {
            return List.of();
        }
    }
}
