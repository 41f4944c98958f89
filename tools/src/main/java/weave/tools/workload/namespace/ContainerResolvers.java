package weave.tools.workload.namespace;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static weave.linux.call.Files.O_CLOEXEC;
import static weave.linux.call.Files.O_NONBLOCK;
import static weave.linux.call.Files.O_PATH;
import static weave.linux.call.Files.O_RDONLY;
import static weave.linux.call.Files.open;
import static weave.linux.call.Files.read;

import io.netty.util.NetUtil;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import weave.linux.LinuxException;
import weave.linux.call.CallState;
import weave.linux.call.FileDescriptor;

/**
 * The DNS servers in a container's resolv.conf, including those to which Docker's embedded server
 * forwards.
 *
 * @param own queried from the container's network namespace
 * @param viaHost queried by Docker from the host's
 */
record ContainerResolvers(List<InetAddress> own, List<InetAddress> viaHost) {
    static final ContainerResolvers NONE = new ContainerResolvers(List.of(), List.of());

    private static final int LENGTH_MAX = 16_384;

    /** The resolvers of glibc and musl use no more. */
    private static final int SERVERS_MAX = 3;

    private static final Pattern NAMESERVER = Pattern.compile("(?m)^nameserver[ \\t]+([^\\s#;]+)");

    /** Docker 26 and later write {@code # ExtServers: [192.0.2.1 host(127.0.0.53)]}. */
    private static final Pattern FORWARDERS = Pattern.compile("(?m)^# ExtServers: \\[([^]\\n]*)]");

    private static final Pattern OF_HOST = Pattern.compile("host\\((.*)\\)");

    static ContainerResolvers parse(String text) {
        List<InetAddress> listed =
                addresses(NAMESERVER.matcher(text).results().map(m -> m.group(1)));
        Matcher forwarders = FORWARDERS.matcher(text);
        if (listed.stream().noneMatch(InetAddress::isLoopbackAddress) || !forwarders.find()) {
            return new ContainerResolvers(listed, List.of());
        }
        List<String> words = List.of(forwarders.group(1).split(" ", -1));
        return new ContainerResolvers(
                Stream.concat(listed.stream(), addresses(words.stream()).stream()).toList(),
                addresses(
                        words.stream()
                                .map(OF_HOST::matcher)
                                .filter(Matcher::matches)
                                .map(match -> match.group(1))));
    }

    private static List<InetAddress> addresses(Stream<String> words) {
        return words.map(NetUtil::createInetAddressFromIpAddressString)
                .filter(Objects::nonNull)
                .limit(SERVERS_MAX)
                .toList();
    }

    /**
     * Reads {@code resolv.conf} in a directory that the container controls. Symbolic links would
     * lead to the host's files, and opening a FIFO or a device may block or have effects.
     *
     * @return empty unless it is a regular file that can be read at once
     */
    static Optional<ContainerResolvers> readFrom(Path directory) {
        Path file = directory.resolve("resolv.conf");
        CallState state = new CallState();
        try (FileDescriptor handle = descriptor(state, file, O_PATH)) {
            Path pinned = Path.of("/proc/self/fd/" + handle.number());
            BasicFileAttributes opened = Files.readAttributes(pinned, BasicFileAttributes.class);
            Object named =
                    Files.readAttributes(file, BasicFileAttributes.class, NOFOLLOW_LINKS).fileKey();
            boolean isSafe =
                    opened.isRegularFile()
                            && opened.fileKey().equals(named)
                            && Files.isDirectory(directory, NOFOLLOW_LINKS);
            return isSafe
                    ? Optional.of(parse(start(state, pinned, opened.size())))
                    : Optional.empty();
        } catch (IOException | LinuxException _) {
            return Optional.empty();
        }
    }

    /** Without {@code O_NONBLOCK}, a lease on the file would delay the open. */
    private static String start(CallState state, Path file, long size) {
        int length = (int) Math.min(size, LENGTH_MAX);
        try (FileDescriptor in = descriptor(state, file, O_RDONLY | O_NONBLOCK);
                Arena arena = Arena.ofConfined()) {
            MemorySegment buffer = arena.allocate(length);
            int count = Math.max(0, read(state, in.number(), buffer.address(), length));
            return new String(buffer.asSlice(0, count).toArray(ValueLayout.JAVA_BYTE), ISO_8859_1);
        }
    }

    private static FileDescriptor descriptor(CallState state, Path file, int flags) {
        return new FileDescriptor("open " + file, open(state, file.toString(), flags | O_CLOEXEC));
    }
}
