package weave.gossip.mesh;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import weave.core.peer.PeerName;
import weave.gossip.crypto.Keyring;
import weave.gossip.crypto.Password;
import weave.gossip.membership.HostIdentity;
import weave.gossip.membership.JoinToken;
import weave.gossip.membership.LogRecord;
import weave.gossip.membership.Membership;
import weave.gossip.membership.MeshMembership;
import weave.gossip.membership.Refusal;
import weave.gossip.membership.Statement;

/** Applies the roster to the mesh's connections, and announces new records to the neighbours. */
final class MemberConnections implements MeshMembership {
    private final PeerName self;
    private final Neighbours neighbours;
    private final ConnectionMaker connectionMaker;
    private final UnattendedPeers unattended;
    private final Delayed announcement;
    private final List<Runnable> listeners = new ArrayList<>();
    private Supplier<Map<String, String>> facts = Map::of;
    private Optional<Membership> current = Optional.empty();
    private Optional<Rejection> rejection = Optional.empty();
    private Set<PeerName> revoked = Set.of();

    /** {@code null} on a host that is no member. */
    private Password networkKey;

    private Password joinKey;

    MemberConnections(
            PeerName self,
            MeshTimes times,
            ControlLoop loop,
            Neighbours neighbours,
            ConnectionMaker connectionMaker,
            UnattendedPeers unattended) {
        this.self = self;
        this.neighbours = neighbours;
        this.connectionMaker = connectionMaker;
        this.unattended = unattended;
        this.announcement = new Delayed(loop, times.recordsDelay(), this::announce);
    }

    @Override
    public void use(Membership membership) {
        HostIdentity identity = membership.identity();
        if (!identity.certificate().name().equals(self)) {
            throw new IllegalArgumentException(
                    "the certificate is for peer "
                            + identity.certificate().name()
                            + ", not "
                            + self);
        }
        current.ifPresent(earlier -> earlier.onRecords(_ -> {}));
        current = Optional.of(membership);
        rejection = Optional.empty();
        networkKey = new Password("of the network", identity.networkKey());
        joinKey = new Password("for joining", JoinToken.joinKey(identity.network()));
        membership.onRecords(this::added);
        apply(true);
    }

    @Override
    public Optional<Membership> current() {
        return current;
    }

    @Override
    public boolean isRevoked(PeerName name) {
        // A neighbour that has stayed has joined again, with a key that the log still lacks.
        return revoked.contains(name) && neighbours.find(name).isEmpty();
    }

    @Override
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    @Override
    public void describeNetworkBy(Supplier<Map<String, String>> source) {
        facts = source;
    }

    @Override
    public List<Neighbour> neighbours() {
        return neighbours.all().stream().map(it -> it.authentication().membership(it)).toList();
    }

    @Override
    public Optional<Rejection> rejection() {
        return rejection;
    }

    /** The secrets with which this host dials: its passwords, then the network's key. */
    List<Password> secretsToDial(Keyring keyring) {
        return append(keyring.passwords(), networkKey);
    }

    List<Password> secretsToAccept(Keyring keyring) {
        return append(secretsToDial(keyring), joinKey);
    }

    /** What to suspect of a peer that shares no secret with this host. */
    String question(Keyring keyring) {
        return keyring.isEmpty() && current.isPresent()
                ? MeshStatus.MEMBER_QUESTION
                : MeshStatus.PASSWORD_QUESTION;
    }

    boolean isPassword(Password secret) {
        return secret != networkKey && secret != joinKey;
    }

    Map<String, String> facts() {
        return facts.get();
    }

    /** Notes a peer's refusal of this host; returns the reason for closing the connection. */
    MeshException rejectedBy(String host, Refusal reason) {
        rejection = Optional.of(new Rejection(host, reason));
        return new MeshException(Refusal.BY_PEER + reason.text(), CloseCause.REFUSED);
    }

    /** A member has admitted this host. */
    void admitted() {
        rejection = Optional.empty();
    }

    /** Repairs any exchange of records that has stopped short. */
    void announceTo(List<PeerName> some) {
        some.forEach(name ->
                neighbours.find(name).ifPresent(it -> it.authentication().session().announce()));
    }

    void stop() {
        announcement.cancel();
    }

    private static List<Password> append(List<Password> secrets, Password last) {
        return Stream.concat(secrets.stream(), Stream.ofNullable(last)).toList();
    }

    private void added(List<LogRecord> records) {
        boolean isUrgent = records.stream().anyMatch(this::isUrgent);
        List<LogRecord> cuts =
                records.stream().filter(it -> it.statement() instanceof Statement.Cut).toList();
        if (!cuts.isEmpty()) {
            neighbours.all().forEach(it -> it.authentication().session().serveNotice(cuts));
        }
        apply(isUrgent);
        announcement.request();
        if (isUrgent) {
            announcement.runIfPending();
        }
    }

    /** New members and tokens are batched. They are admitted by their credentials meanwhile. */
    private boolean isUrgent(LogRecord record) {
        return switch (record.statement()) {
            case Statement.Certificate it -> it.isAdministrator() || revoked.contains(it.name());
            case Statement.Invitation _ -> false;
            default -> true;
        };
    }

    private void apply(boolean mayAdmitMore) {
        Set<PeerName> before = revoked;
        revoked = new HashSet<>(current.orElseThrow().roster().revokedNames());
        revoked.remove(self);
        unattended.exclude(revoked);
        neighbours.all().forEach(MeshConnection::credentialsChanged);
        for (PeerName name : revoked) {
            if (!before.contains(name) && isRevoked(name)) {
                connectionMaker.expel(name);
            }
        }
        if (mayAdmitMore && !connectionMaker.targets().isEmpty()) {
            connectionMaker.retryRefused();
        }
        List.copyOf(listeners).forEach(Runnable::run);
    }

    private void announce() {
        neighbours.all().forEach(it -> it.authentication().session().announce());
    }
}
