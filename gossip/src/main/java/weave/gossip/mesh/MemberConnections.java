package weave.gossip.mesh;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import weave.core.peer.PeerName;
import weave.gossip.crypto.Keyring;
import weave.gossip.crypto.Password;
import weave.gossip.membership.Digest;
import weave.gossip.membership.HostIdentity;
import weave.gossip.membership.JoinToken;
import weave.gossip.membership.LogRecord;
import weave.gossip.membership.Member;
import weave.gossip.membership.Membership;
import weave.gossip.membership.MembershipException;
import weave.gossip.membership.MeshMembership;
import weave.gossip.membership.Openness;
import weave.gossip.membership.Refusal;
import weave.gossip.membership.Roster;
import weave.gossip.membership.SignedDocument;
import weave.gossip.membership.Statement;

/**
 * Applies the roster to the mesh's connections, and announces new records and documents to the
 * neighbours.
 */
final class MemberConnections implements MeshMembership {
    private static final Logger LOG = System.getLogger(MeshRouter.LOGGER);
    private static final long DEPARTURE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final PeerName self;
    private final ControlLoop loop;
    private final Neighbours neighbours;
    private final ConnectionMaker connectionMaker;
    private final UnattendedPeers unattended;
    private final Delayed announcement;
    private final Delayed offering;
    private final Delayed duties;
    private final Map<Digest, Long> fetchNanos = new HashMap<>();

    /** The documents that are new since the last offer, by slot. */
    private final Map<Digest, SignedDocument> unoffered = new LinkedHashMap<>();

    private Openness openness = Openness.CLOSED;

    /** Completed when a member has taken this host's departure, or none has in time. */
    private CompletableFuture<Boolean> departure = CompletableFuture.completedFuture(false);

    private final List<Runnable> listeners = new ArrayList<>();
    private Supplier<Map<String, String>> facts = Map::of;
    private JoinResponder.Screen screen = new JoinResponder.Screen(_ -> true, _ -> {});
    private Optional<Membership> current = Optional.empty();
    private Optional<Rejection> rejection = Optional.empty();
    private Set<PeerName> revoked = Set.of();

    /** The roster by which the connections were last judged. */
    private Roster applied;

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
        this.loop = loop;
        this.offering = new Delayed(loop, times.recordsDelay(), this::offer);
        this.duties = new Delayed(loop, times.recordsDelay(), this::doDuties);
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
        current.ifPresent(earlier -> earlier.onChange(_ -> {}, _ -> {}));
        current = Optional.of(membership);
        rejection = Optional.empty();
        networkKey = new Password("of the network", identity.networkKey());
        joinKey = new Password("for joining", JoinToken.joinKey(identity.network()));
        unoffered.clear();
        membership.onChange(this::added, this::documentsAdded);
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
    public void screenJoinsBy(Predicate<byte[]> fits, Consumer<byte[]> admitted) {
        screen = new JoinResponder.Screen(fits, admitted);
    }

    @Override
    public List<Neighbour> neighbours() {
        return neighbours.all().stream().map(it -> it.authentication().membership(it)).toList();
    }

    @Override
    public Optional<Rejection> rejection() {
        return rejection;
    }

    @Override
    public Set<String> groupsOf(PeerName name) {
        if (current.isEmpty()) {
            return Set.of();
        }
        HostIdentity identity = current.get().identity();
        Roster roster = current.get().roster();
        boolean isUnlisted =
                name.equals(self) && roster.member(identity.key().publicKey()).isEmpty();
        return Set.copyOf(
                isUnlisted
                        ? identity.certificate().grant().groups()
                        : roster.holderOf(name).map(Member::groups).orElse(List.of()));
    }

    @Override
    public List<Member> outdated() {
        return current.stream()
                .flatMap(own ->
                        own.roster().members().stream()
                                .filter(it -> it.isLive() && !it.name().equals(self))
                                .filter(it -> !knowsDocuments(own, it)))
                .toList();
    }

    @Override
    public CompletableFuture<Boolean> depart() {
        List<DocumentExchange> members = exchanges().toList();
        if (members.isEmpty() || !departure.isDone()) {
            return members.isEmpty() ? CompletableFuture.completedFuture(false) : departure.copy();
        }
        Membership own = current.orElseThrow();
        List<SignedDocument> signed = List.of(own.signDeparture());
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        departure = answer;
        loop.schedule(DEPARTURE_TIMEOUT_NANOS, () -> answer.complete(false));
        members.forEach(it -> it.push(signed));
        return answer.thenApply(isTaken -> {
            if (isTaken) {
                own.mergeDocuments(signed);
            }
            return isTaken;
        });
    }

    /** Notes how this host admits peers without a certificate, for the other members. */
    void keyringChanged(Keyring keyring) {
        openness = new Openness(keyring.acceptsUnencrypted(), !keyring.isEmpty());
        if (current.isPresent()) {
            duties.request();
        }
    }

    /** When each slot was requested from a neighbour. */
    Map<Digest, Long> fetchNanos() {
        return fetchNanos;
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

    JoinResponder.Screen screen() {
        return screen;
    }

    Map<String, String> facts() {
        return facts.get();
    }

    /** Notes a peer's refusal of this host; returns the reason for closing the connection. */
    MeshException rejectedBy(String host, Refusal reason) {
        rejection = Optional.of(new Rejection(host, reason));
        if (reason == Refusal.HOST_LEFT) {
            CompletableFuture<Boolean> answer = departure;
            loop.schedule(0, () -> answer.complete(true));
        }
        return new MeshException(Refusal.BY_PEER + reason.text(), CloseCause.REFUSED);
    }

    /** A member has admitted this host. */
    void admitted() {
        rejection = Optional.empty();
    }

    /** Repairs any exchange of records or documents that has stopped short. */
    void announceTo(List<PeerName> some) {
        for (PeerName name : some) {
            neighbours
                    .find(name)
                    .map(it -> it.authentication().session())
                    .ifPresent(session -> {
                        session.announce();
                        session.documents().ifPresent(DocumentExchange::compare);
                    });
        }
    }

    void stop() {
        announcement.cancel();
        offering.cancel();
        duties.cancel();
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

    private void documentsAdded(List<SignedDocument> documents) {
        documents.forEach(it -> unoffered.put(it.stamp().slot(), it));
        offering.request();
        if (applied == current.orElseThrow().roster()) {
            notifyListeners();
        } else {
            apply(
                    revoked.stream()
                            .anyMatch(name -> current.get().roster().holderOf(name).isPresent()));
        }
    }

    private void offer() {
        List<SignedDocument> documents = List.copyOf(unoffered.values());
        unoffered.clear();
        exchanges().forEach(it -> it.offer(documents));
    }

    private Stream<DocumentExchange> exchanges() {
        return neighbours.all().stream()
                .flatMap(it -> it.authentication().session().documents().stream());
    }

    /** A neighbour's handshake is more recent than the log: it may have been rolled back. */
    private boolean knowsDocuments(Membership own, Member member) {
        return neighbours
                .find(member.name())
                .map(it -> it.authentication().session())
                .filter(it -> it.verdict().isMember())
                .map(MemberSession::knowsDocuments)
                .orElseGet(() -> own.knowsDocuments(member));
    }

    private void doDuties() {
        Membership own = current.orElseThrow();
        try {
            own.declare(openness);
            own.administration().settle();
        } catch (MembershipException e) {
            LOG.log(Level.WARNING, "cannot update the membership: " + e.getMessage());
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
        applied = current.orElseThrow().roster();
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
        notifyListeners();
    }

    private void notifyListeners() {
        duties.request();
        List.copyOf(listeners).forEach(Runnable::run);
    }

    private void announce() {
        neighbours.all().forEach(it -> it.authentication().session().announce());
    }
}
