package weave.tools.docker.proxy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import weave.tools.support.http.HttpAddress;

/**
 * A running dockerd, as proc(5) shows it.
 *
 * @param folder its directory in {@code /proc}
 * @param startTicks its start time since boot; distinguishes it from a later process with its pid
 */
record DockerdProcess(Path folder, long startTicks) {
    private static final Path PROC = Path.of("/proc");
    private static final Path SELF = PROC.resolve("self");
    private static final String NETWORK = "ns/net";
    private static final String SOCKET = "socket:[";
    private static final String TCP_LISTEN = "0A";
    private static final int MILLIS_PER_TICK = 10;

    /** Fields of {@code stat}, counted from the one after the command name. */
    private static final int STAT_STATE = 0;

    private static final int STAT_START = 19;

    /**
     * Finds the dockerd that serves an API address. Any user can name a process dockerd, and a host
     * may run several, so it must belong to root and hold that socket.
     *
     * @throws IOException unless there is exactly one
     */
    static DockerdProcess serving(HttpAddress api) throws IOException {
        List<DockerdProcess> found = new ArrayList<>();
        for (Path folder : list(PROC, "[0-9]*")) {
            try {
                if (isLocalDockerd(folder)) {
                    long start = Long.parseLong(stat(folder)[STAT_START]);
                    DockerdProcess process = new DockerdProcess(folder, start);
                    if (process.serves(api)) {
                        found.add(process);
                    }
                }
            } catch (IOException | InvalidPathException _) {
                // It has ended, or cannot be inspected.
            }
        }
        if (found.size() != 1) {
            throw new IOException(
                    (found.isEmpty() ? "no dockerd" : "more than one dockerd")
                            + " is running at "
                            + api);
        }
        return found.getFirst();
    }

    private static boolean isLocalDockerd(Path folder) throws IOException {
        String program = words(folder.resolve("cmdline")).getFirst();
        return program.startsWith("dockerd", program.lastIndexOf('/') + 1)
                && Files.readSymbolicLink(folder.resolve(NETWORK))
                        .equals(Files.readSymbolicLink(SELF.resolve(NETWORK)))
                && lines(folder.resolve("status")).contains("Uid:\t0\t0\t0\t0");
    }

    private boolean serves(HttpAddress api) throws IOException {
        return switch (api) {
            case HttpAddress.Unix(Path path) -> holds(path);
            case HttpAddress.Tcp tcp ->
                    tcpListeners().stream().anyMatch(listener -> covers(listener, tcp.address()));
            case HttpAddress.Off _ -> false;
        };
    }

    /** Whether a listener accepts connections to an address. */
    static boolean covers(InetSocketAddress listener, InetSocketAddress address) {
        return listener.getPort() == address.getPort()
                && (listener.getAddress().isAnyLocalAddress()
                        || listener.getAddress().equals(address.getAddress()));
    }

    /** Also true of a socket that systemd has bound and passed on. */
    private boolean holds(Path socket) throws IOException {
        Set<String> inodes = socketInodes();
        for (String line : lines(folder.resolve("net/unix"))) {
            // Num RefCount Protocol Flags Type St Inode Path
            String[] fields = line.split(" +", 8);
            if (fields.length == 8 && inodes.contains(fields[6])) {
                Path bound = resolve(fields[7]);
                if (Files.exists(bound) && Files.isSameFile(bound, socket)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Its listening TCP sockets, oldest first: the API's, and those of swarm and metrics. */
    List<InetSocketAddress> tcpListeners() throws IOException {
        Set<String> inodes = socketInodes();
        Map<Long, InetSocketAddress> byInode = new TreeMap<>();
        for (Path table : list(folder.resolve("net"), "{tcp,tcp6}")) {
            for (String line : lines(table)) {
                // sl local remote st queues timer retransmits uid timeout inode
                String[] fields = line.strip().split(" +");
                if (fields[3].equals(TCP_LISTEN) && inodes.contains(fields[9])) {
                    byInode.put(Long.parseLong(fields[9]), socketAddress(fields[1]));
                }
            }
        }
        return List.copyOf(byInode.values());
    }

    /** The kernel prints an address as 32-bit words in host byte order. */
    private static InetSocketAddress socketAddress(String text) throws IOException {
        int colon = text.indexOf(':');
        ByteBuffer address = ByteBuffer.allocate(colon / 2).order(ByteOrder.nativeOrder());
        for (int at = 0; at < colon; at += 8) {
            address.putInt(Integer.parseUnsignedInt(text, at, at + 8, 16));
        }
        return new InetSocketAddress(
                InetAddress.getByAddress(address.array()),
                Integer.parseInt(text.substring(colon + 1), 16));
    }

    private Set<String> socketInodes() throws IOException {
        Set<String> inodes = new HashSet<>();
        for (Path descriptor : list(folder.resolve("fd"), "*")) {
            try {
                String target = Files.readSymbolicLink(descriptor).toString();
                if (target.startsWith(SOCKET)) {
                    inodes.add(target.substring(SOCKET.length(), target.length() - 1));
                }
            } catch (IOException _) {
                // Closed meanwhile.
            }
        }
        return inodes;
    }

    boolean isAlive() {
        try {
            String[] stat = stat(folder);
            return !stat[STAT_STATE].equals("Z") && Long.parseLong(stat[STAT_START]) == startTicks;
        } catch (IOException _) {
            return false;
        }
    }

    /** Precise to a tick; {@link ProcessHandle} is up to a second early. */
    Instant started() throws IOException {
        double uptime = Double.parseDouble(lines(PROC.resolve("uptime")).getFirst().split(" ")[0]);
        return Instant.now().minusMillis((long) (uptime * 1_000) - startTicks * MILLIS_PER_TICK);
    }

    /** Without the program's name. */
    List<String> arguments() throws IOException {
        return words(folder.resolve("cmdline")).stream().skip(1).toList();
    }

    Map<String, String> environment() throws IOException {
        Map<String, String> variables = new HashMap<>();
        for (String variable : words(folder.resolve("environ"))) {
            String[] parts = variable.split("=", 2);
            if (parts.length == 2 && !parts[1].isEmpty()) {
                variables.putIfAbsent(parts[0], parts[1]);
            }
        }
        return variables;
    }

    /** The file that dockerd opens under this name: it may have mounts of its own. */
    Path resolve(String name) {
        return Path.of(folder.toString(), name.startsWith("/") ? "root" : "cwd", name);
    }

    private static String[] stat(Path folder) throws IOException {
        String line = Files.readString(folder.resolve("stat"), ISO_8859_1);
        String[] fields = line.substring(line.lastIndexOf(')') + 1).strip().split(" ");
        if (fields.length <= STAT_START) {
            throw new IOException(folder + " has ended");
        }
        return fields;
    }

    private static List<String> words(Path file) throws IOException {
        return List.of(new String(Files.readAllBytes(file), UTF_8).split("\0", -1));
    }

    private static List<String> lines(Path file) throws IOException {
        return new String(Files.readAllBytes(file), UTF_8).lines().toList();
    }

    private static List<Path> list(Path folder, String glob) throws IOException {
        List<Path> entries = new ArrayList<>();
        try (DirectoryStream<Path> stream = Files.newDirectoryStream(folder, glob)) {
            stream.forEach(entries::add);
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        return entries;
    }
}
