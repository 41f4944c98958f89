package weave.gossip.mesh;

import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import weave.core.peer.PeerName;
import weave.gossip.topology.Mixing;

/**
 * Remembers the addresses of some members across restarts, and dials those that the mesh does not
 * reach, so that members find each other while their direct peers are off. They are no targets:
 * they count in no quorum and cause no finding.
 */
final class RememberedMembers {
    /** As many again may be absent, so that a partition does not displace its other side. */
    private static final int PRESENT_MAX = 8;

    private final MeshParts parts;
    private final Connector connector;
    private final BooleanSupplier isStopped;
    private final Consumer<byte[]> save;
    private final Delayed update;

    /** The oldest first. */
    private final Map<PeerName, Entry> entries = new LinkedHashMap<>();

    private String saved;
    private Cancellable retry = () -> {};

    private static final class Entry {
        InetSocketAddress address;

        /** Whether a dial has reached the address. That of a caller may be its NAT's. */
        boolean isProved;

        /** {@code null} while the mesh reaches the member. */
        Target attempts;
    }

    /**
     * @param saved a line for each member: its name, its address, and "dialled" or "caller"
     */
    RememberedMembers(
            MeshParts parts,
            Connector connector,
            BooleanSupplier isStopped,
            byte[] saved,
            Consumer<byte[]> save) {
        this.parts = parts;
        this.connector = connector;
        this.isStopped = isStopped;
        this.save = save;
        this.saved = new String(saved, StandardCharsets.UTF_8);
        this.update = new Delayed(parts.loop(), parts.times().retryFirst() / 4, this::update);
        this.saved.lines().map(line -> line.split(" ", -1)).forEach(this::restore);
    }

    void start() {
        connector.onChange(this::changed);
        parts.members().onChange(this::changed);
        changed();
    }

    private void changed() {
        if (parts.members().current().isPresent()) {
            update.request();
        }
    }

    private void restore(String[] fields) {
        InetSocketAddress address = fields.length < 3 ? null : AddressText.parse(fields[1]);
        if (address != null && fields[0].matches("\\p{XDigit}{2}(:\\p{XDigit}{2}){5}")) {
            Entry entry = new Entry();
            entry.address = address;
            entry.isProved = fields[2].equals("dialled");
            entries.put(PeerName.parse(fields[0]), entry);
        }
    }

    private void update() {
        if (isStopped.getAsBoolean()) {
            return;
        }
        entries.keySet().removeIf(parts.members()::isRevoked);
        learn();
        List<PeerName> absent = entries.keySet().stream().filter(it -> !isPresent(it)).toList();
        absent.stream()
                .limit(Math.max(0, entries.size() - 2 * PRESENT_MAX))
                .forEach(entries::remove);
        saveIfChanged();
        dialAbsent();
    }

    private boolean isPresent(PeerName name) {
        return parts.peers().find(name).isPresent();
    }

    /** Each host prefers other members, so that no few of them hold the mesh together. */
    private void learn() {
        entries.keySet().forEach(name -> connector.connectionTo(name).ifPresent(this::note));
        long room = PRESENT_MAX - entries.keySet().stream().filter(this::isPresent).count();
        if (room <= 0) {
            return;
        }
        long self = parts.config().name().value();
        parts.members().neighbours().stream()
                .filter(it -> it.key().isPresent() && !entries.containsKey(it.name()))
                .filter(it -> isPermanent(it.name()))
                .map(it -> connector.connectionTo(it.name()))
                .flatMap(Optional::stream)
                .filter(it -> it.path() != PathKind.PUNCHED)
                .sorted(
                        Comparator.comparing((LiveConnection it) -> !isDialled(it))
                                .thenComparingLong(it -> Mixing.mix(self, it.remoteName().value())))
                .limit(room)
                .forEach(this::note);
    }

    /** An ephemeral host would be dialled long after it has gone. An unlisted one may be such. */
    private boolean isPermanent(PeerName name) {
        return parts.members()
                .current()
                .flatMap(own -> own.roster().holderOf(name))
                .filter(it -> !it.isEphemeral())
                .isPresent();
    }

    /** In an arranged connection, the dialler's role does not say who has dialled. */
    private static boolean isDialled(LiveConnection connection) {
        return connection.outbound() && connection.path() == PathKind.ORDINARY;
    }

    private void note(LiveConnection connection) {
        if (connection.path() == PathKind.PUNCHED) {
            return;
        }
        InetSocketAddress remote = connection.remoteAddress();
        int port = parts.connectionMaker().port();
        Entry entry = entries.computeIfAbsent(connection.remoteName(), _ -> new Entry());
        if (isDialled(connection)) {
            entry.address = remote;
            entry.isProved = true;
        } else if (!entry.isProved || !entry.address.getAddress().equals(remote.getAddress())) {
            boolean isListener = connection.localAddress().getPort() != port;
            entry.address = isListener ? remote : new InetSocketAddress(remote.getAddress(), port);
            entry.isProved = false;
        }
    }

    private void saveIfChanged() {
        String text =
                entries.entrySet().stream()
                        .map(it ->
                                it.getKey()
                                        + " "
                                        + AddressText.of(it.getValue().address)
                                        + (it.getValue().isProved ? " dialled\n" : " caller\n"))
                        .collect(Collectors.joining());
        if (!text.equals(saved)) {
            saved = text;
            save.accept(text.getBytes(StandardCharsets.UTF_8));
        }
    }

    /** Backs off as for a direct peer. */
    private void dialAbsent() {
        long now = parts.loop().nanoTime();
        long earliest = Long.MAX_VALUE;
        for (PeerName name : List.copyOf(entries.keySet())) {
            Entry entry = entries.get(name);
            if (isPresent(name)) {
                entry.attempts = null;
                continue;
            }
            if (entry.attempts == null) {
                entry.attempts = new Target(parts.times(), now);
            }
            if (entry.attempts.tryAtNanos() - now <= 0) {
                entry.attempts.ended("absent", now, parts.random());
                connector.dialUnlessKnown(entry.address);
            }
            earliest = Math.min(earliest, entry.attempts.tryAtNanos() - now);
        }
        retry.cancel();
        if (earliest < Long.MAX_VALUE) {
            retry = parts.loop().schedule(earliest, this::update);
        }
    }
}
