package weave.tools.cli.containers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The namespaces to which {@code weave attach --resolv-conf} gave an address of this host as their
 * name server. A command lists them before it removes addresses, and afterwards handles those that
 * have lost their server. That leaves the namespaces of other daemons alone.
 */
public final class DnsClients {
    private static final Path ETC = Path.of("/etc");

    private final List<Client> clients;

    /** A namespace, and those of its name servers that were local when it was listed. */
    private record Client(NamespaceResolver resolver, List<InetAddress> servers) {}

    private DnsClients(List<Client> clients) {
        this.clients = clients;
    }

    /** Lists them as they are now. */
    public static DnsClients find() {
        try (Stream<Path> folders = Files.list(ETC.resolve("netns"))) {
            return new DnsClients(
                    folders.sorted()
                            .map(one -> new NamespaceResolver(ETC, one.getFileName().toString()))
                            .flatMap(resolver -> asClient(resolver).stream())
                            .toList());
        } catch (IOException | UncheckedIOException _) {
            return new DnsClients(List.of());
        }
    }

    private static Optional<Client> asClient(NamespaceResolver resolver) {
        try {
            List<InetAddress> servers = localAmong(resolver.nameServers());
            return servers.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new Client(resolver, servers));
        } catch (IOException | IllegalArgumentException _) {
            // An unreadable or edited file is the user's.
            return Optional.empty();
        }
    }

    private static List<InetAddress> localAmong(List<InetAddress> addresses)
            throws SocketException {
        List<InetAddress> local = new ArrayList<>();
        for (InetAddress address : addresses) {
            if (NetworkInterface.getByInetAddress(address) != null) {
                local.add(address);
            }
        }
        return local;
    }

    /** Names each existing namespace that has lost its server since {@link #find}. */
    void warnOfOrphans(Consumer<String> notes) {
        for (NamespaceResolver resolver : orphans()) {
            if (NamespaceResolver.ofDeleted(resolver.name()).isEmpty()) {
                notes.accept(
                        "warning: %1$s has no name server now; run weave attach --resolv-conf %1$s"
                                .formatted(resolver.name()));
            }
        }
    }

    /** Undoes the changes to the files of those that have lost their server since {@link #find}. */
    public void restoreOrphans(Consumer<String> notes) {
        orphans().forEach(resolver -> resolver.restore("remove the marked lines as root", notes));
    }

    private List<NamespaceResolver> orphans() {
        return clients.stream().filter(DnsClients::isOrphan).map(Client::resolver).toList();
    }

    private static boolean isOrphan(Client client) {
        try {
            return localAmong(client.servers()).isEmpty();
        } catch (SocketException _) {
            // Its server may still exist, so its files must stay.
            return false;
        }
    }
}
