package weave.tools.cli.containers;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import weave.gossip.ipam.Cidr;
import weave.tools.cli.command.CommandException;
import weave.tools.support.FileTrouble;

/**
 * The resolver configuration of a named network namespace: the files in /etc/netns/NAME, which
 * {@code ip netns exec} mounts over those in /etc.
 *
 * @param etc the host's /etc
 * @param name of the namespace
 */
record NamespaceResolver(Path etc, String name) {
    private static final Path NAMED = Path.of("/run/netns");
    private static final String RESOLV_CONF = "resolv.conf";
    private static final String NSSWITCH_CONF = "nsswitch.conf";
    private static final String NAMESERVER = "nameserver ";
    private static final Pattern RESOLVER_LINE =
            Pattern.compile("^\\s*(nameserver|search|domain)\\s");
    private static final Pattern HOSTS_LINE = Pattern.compile("^\\s*hosts\\s*:");

    /**
     * NSS modules, with their actions, that ask a daemon of the host and so ignore the namespace's
     * resolv.conf: systemd-resolved's, and Avahi's, which claim names under .local.
     */
    private static final Pattern HOST_MODULES =
            Pattern.compile(
                    "(?<=[\\s:])(resolve|mdns[46]?(_minimal)?)(?![\\w-])\\s*(\\[[^]]*]\\s*)*");

    /** Empty unless {@code ip netns} has a name for the container, given as for weave attach. */
    static Optional<NamespaceResolver> of(String container) {
        try {
            Path namespace = NAMED.resolve(container);
            if (container.matches("[0-9]{1,10}") && Files.exists(Path.of("/proc", container))) {
                namespace = Path.of("/proc", container, "ns/net");
            }
            return nameOf(namespace).map(name -> new NamespaceResolver(Path.of("/etc"), name));
        } catch (InvalidPathException | IOException _) {
            return Optional.empty();
        }
    }

    private static Optional<String> nameOf(Path namespace) throws IOException {
        try (Stream<Path> named = Files.list(NAMED)) {
            return named.filter(one -> Files.exists(namespace) && isSame(one, namespace))
                    .map(one -> one.getFileName().toString())
                    .min(Comparator.comparing(name -> !namespace.endsWith(name)));
        }
    }

    private static boolean isSame(Path one, Path other) {
        try {
            return Files.isSameFile(one, other);
        } catch (IOException _) {
            return false;
        }
    }

    /** For a name whose namespace has been deleted: {@code ip netns del} leaves the files. */
    static Optional<NamespaceResolver> ofDeleted(String name) {
        return name.matches("[\\w-][\\w.-]*") && !Files.exists(NAMED.resolve(name))
                ? Optional.of(new NamespaceResolver(Path.of("/etc"), name))
                : Optional.empty();
    }

    private Path folder() {
        return etc.resolve("netns").resolve(name);
    }

    private ManagedFile file(String file) {
        return new ManagedFile(folder().resolve(file));
    }

    /**
     * @throws CommandException if {@link #write} would fail, or have no effect
     */
    void check() throws IOException {
        if (!Files.exists(etc.resolve(RESOLV_CONF))) {
            throw refusal(
                    etc.resolve(RESOLV_CONF)
                            + " is missing or a dangling link, so ip netns exec cannot mount a file"
                            + " over it: create it");
        }
        requireWritable(file(RESOLV_CONF).path());
        if (hostsLine().isPresent()) {
            requireWritable(file(NSSWITCH_CONF).path());
        }
    }

    private static void requireWritable(Path file) {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)
                && !Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            throw refusal(file + " is a link or a directory: remove it, or omit the option");
        }
        Path existing = file;
        while (!Files.exists(existing)) {
            existing = existing.getParent();
        }
        if (!Files.isWritable(existing)) {
            throw refusal("cannot write " + file + ": run weave as root, with a writable /etc");
        }
    }

    private static CommandException refusal(String reason) {
        return new CommandException("--resolv-conf: " + reason);
    }

    /**
     * @param settings the lines for resolv.conf
     * @param notes is told when lines of the user's are commented out
     */
    void write(List<String> settings, Consumer<String> notes) {
        try {
            Files.createDirectories(folder());
            write(file(RESOLV_CONF), settings, RESOLVER_LINE, notes);
            Optional<String> hosts = hostsLine();
            ManagedFile nsswitch = file(NSSWITCH_CONF);
            if (hosts.isEmpty()) {
                nsswitch.restore();
                return;
            }
            // The file hides the host's, so a new one needs the other databases too.
            List<String> block = new ArrayList<>(List.of(hosts.get()));
            if (nsswitch.usersLines().isEmpty()) {
                nsswitchLines().stream()
                        .filter(line -> !line.isBlank() && !line.strip().startsWith("#"))
                        .filter(HOSTS_LINE.asPredicate().negate())
                        .forEach(block::add);
            }
            write(nsswitch, block, HOSTS_LINE, notes);
        } catch (IOException e) {
            throw refusal("cannot write in " + folder() + ": " + FileTrouble.reason(e));
        }
    }

    private static void write(
            ManagedFile file, List<String> block, Pattern replaced, Consumer<String> notes)
            throws IOException {
        if (file.write(block, replaced.asPredicate())) {
            notes.accept(
                    "commented out the previous settings in "
                            + file.path()
                            + "; weave detach restores them");
        }
    }

    /** The namespace's own nsswitch.conf, or else the host's. */
    private List<String> nsswitchLines() throws IOException {
        List<String> own = file(NSSWITCH_CONF).usersLines();
        Path hosts = etc.resolve(NSSWITCH_CONF);
        return own.isEmpty() && Files.exists(hosts) ? Files.readAllLines(hosts, ISO_8859_1) : own;
    }

    /** A hosts line that uses resolv.conf; empty if the present one does. */
    private Optional<String> hostsLine() throws IOException {
        return nsswitchLines().stream()
                .filter(HOSTS_LINE.asPredicate())
                .map(line -> line.replaceFirst("#.*", ""))
                .filter(HOST_MODULES.asPredicate())
                .map(line -> HOST_MODULES.matcher(line).replaceAll("").strip())
                .map(line -> line.matches(".*[\\s:]dns\\b.*") ? line : line + " dns")
                .findFirst();
    }

    /**
     * The name servers that {@link #write} has set.
     *
     * @throws IllegalArgumentException if one is not an IP address
     */
    List<InetAddress> nameServers() throws IOException {
        return file(RESOLV_CONF).ownLines().stream()
                .filter(line -> line.startsWith(NAMESERVER))
                .map(line -> Cidr.literal(line.substring(NAMESERVER.length()).strip()))
                .toList();
    }

    /**
     * Undoes {@link #write}. A failure is only noted: the container is detached already.
     *
     * @param remedy what the user should do after a failure
     */
    void restore(String remedy, Consumer<String> notes) {
        try {
            boolean hadResolver = file(RESOLV_CONF).restore();
            if (file(NSSWITCH_CONF).restore() || hadResolver) {
                Files.delete(folder());
            }
        } catch (DirectoryNotEmptyException _) {
            // The rest is the user's.
        } catch (IOException e) {
            notes.accept(
                    "cannot remove weave's settings from "
                            + folder()
                            + ": "
                            + FileTrouble.reason(e)
                            + "; "
                            + remedy);
        }
    }
}
