package weave.gossip.mesh;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import weave.core.overlay.Overlay;
import weave.core.peer.PeerName;
import weave.gossip.crypto.KeyPair;
import weave.gossip.crypto.Keyring;
import weave.gossip.crypto.Password;
import weave.gossip.join.MemberProof;
import weave.gossip.join.MembershipMessage;
import weave.gossip.membership.Membership;
import weave.gossip.membership.Refusal;
import weave.gossip.topology.Peer;
import weave.gossip.wire.Features;
import weave.gossip.wire.Incarnation;
import weave.gossip.wire.Introduction;
import weave.gossip.wire.IntroductionResult;
import weave.gossip.wire.IntroductionTerms;
import weave.gossip.wire.KeyExchangeOptions;
import weave.gossip.wire.ProtocolMessage;
import weave.gossip.wire.WireException;

/**
 * Carries out the introduction on one wire: says what we are, and limits how long the other end may
 * take.
 */
final class Introducer {
    /**
     * The most bytes taken from a peer that has not introduced itself, which needs some hundred.
     */
    private static final int LENGTH_MAX = 256 << 10;

    private final MeshParts parts;
    private final Wire wire;
    private final Deadline deadline;
    private final long connectionId;
    private final boolean remoteTrusted;
    private final Set<String> deltaChannels;
    private final Incarnation announced;
    private final Introduction introduction;
    private final boolean outbound;
    private final List<Password> passwords;
    private final MemberHandshake member;
    private byte[] publicKey;
    private boolean headerAccepted;
    private int length;

    /** How the connection of a refused or joining caller ends, once it has read the answer. */
    private MeshException farewell;

    /** The message by which a version 1 peer has proved the key, until it is handled. */
    private ProtocolMessage proof;

    /**
     * @param dialled the dialler's attempt; {@code null} for an accepted connection
     * @param deadline is pushed back as the introduction proceeds
     */
    Introducer(MeshParts parts, Wire wire, PasswordAttempt dialled, Deadline deadline) {
        Keyring keyring = parts.keyring().get();
        this.parts = parts;
        this.wire = wire;
        this.outbound = dialled != null;
        this.passwords = outbound ? dialled.passwords() : parts.members().secretsToAccept(keyring);
        int passwordCount = (int) passwords.stream().filter(parts.members()::isPassword).count();
        // Version 1 sends the names in clear, and has no room for a signature.
        boolean needsVersion2 = passwordCount == 0 && !passwords.isEmpty();
        this.member = new MemberHandshake(parts.members().current(), outbound, passwordCount);
        this.deadline = deadline;
        this.connectionId = parts.random().nextLong();
        this.remoteTrusted =
                parts.config().trustedSubnets().contains(wire.remoteAddress().getAddress());
        this.deltaChannels = parts.gossiper().deltaChannels();
        this.announced = parts.claim().incarnation();
        this.introduction =
                new Introduction(
                        new IntroductionTerms(
                                ourselves().toMap(),
                                needsVersion2
                                        ? MeshConfig.PROTOCOL_MAX
                                        : parts.config().protocolMin(),
                                MeshConfig.PROTOCOL_MAX,
                                passwords.isEmpty() ? null : passwords.getFirst().bytes(),
                                outbound,
                                this::makeKeys),
                        new KeyExchangeOptions(
                                passwords.stream().skip(1).map(Password::bytes).toList(),
                                keyring.acceptsUnencrypted(),
                                true,
                                parts.secrets()),
                        member);
    }

    void start() {
        deadline.set(parts.times().headerDeadline());
        wire.write(introduction.start());
    }

    /**
     * Takes what has arrived.
     *
     * @return who the other end is, as soon as it has proved the key, if there is one
     */
    Optional<IntroductionResult.Done> receive(byte[] chunk) throws MeshException, WireException {
        length += chunk.length;
        if (farewell != null) {
            throw farewell;
        }
        if (introduction.result() instanceof IntroductionResult.Done unproved) {
            unproved.decoder().feed(ByteBuffer.wrap(chunk));
            return ifProved(unproved);
        }
        byte[] answer = introduction.receive(ByteBuffer.wrap(chunk));
        if (answer.length > 0) {
            wire.write(answer);
        }
        if (member.rejection().isPresent()) {
            String host = AddressText.hostOf(AddressText.of(wire.remoteAddress()));
            throw parts.members().rejectedBy(host, member.rejection().get());
        }
        switch (introduction.result()) {
            case IntroductionResult.Done done -> {
                return isTurnedAway(done) ? Optional.empty() : ifProved(done);
            }
            case IntroductionResult.Failed failed ->
                    throw new MeshException(
                            failed.reason(), CloseCause.ofWireFailure(failed.passwordMismatch()));
            case IntroductionResult.Pending pending -> goOn();
        }
        return Optional.empty();
    }

    /**
     * Answers a host that joins or is refused. An acceptor then waits for it to close the
     * connection, because a reset could discard the answer.
     */
    private boolean isTurnedAway(IntroductionResult.Done done) throws MeshException {
        if (member.refusal().isPresent()) {
            Refusal reason = member.refusal().get();
            farewell = new MeshException(Refusal.BY_THIS_HOST + reason.text(), CloseCause.REFUSED);
            if (outbound) {
                send(done, new MembershipMessage.Refused(reason));
                throw farewell;
            }
            deadline.set(parts.times().headerDeadline());
        } else if (member.request().isPresent()) {
            farewell = new MeshException("peer " + done.remote().name(), CloseCause.JOIN);
            Membership own = member.announced().orElseThrow();
            JoinResponder.respond(
                            own,
                            member.prove(own),
                            member.request().get(),
                            done.remote(),
                            parts.members())
                    .thenAccept(answer -> send(done, answer));
        }
        return farewell != null;
    }

    private void send(IntroductionResult.Done done, MembershipMessage message) {
        try {
            wire.write(done.encoder().encode(message.encode()));
        } catch (WireException tooLarge) {
            throw new AssertionError(tooLarge);
        }
    }

    /**
     * Version 2 seals the features, which proves the key. Version 1 does not, so the proof is the
     * first message, which such a peer sends unasked. Nothing is sealed for it before that.
     */
    private Optional<IntroductionResult.Done> ifProved(IntroductionResult.Done done)
            throws WireException {
        if (done.version() == 1 && done.sessionKey() != null) {
            proof = done.decoder().next();
            if (proof == null) {
                extendDeadline();
                return Optional.empty();
            }
        }
        tellKey(done);
        return Optional.of(done);
    }

    /** The next message, beginning with a version 1 peer's proof; {@code null} if none has come. */
    ProtocolMessage nextMessage(IntroductionResult.Done done) throws WireException {
        ProtocolMessage message = proof == null ? done.decoder().next() : proof;
        proof = null;
        return message;
    }

    /** Whether more has arrived than features need. Only a version 1 peer's proof can be longer. */
    boolean isLong() {
        return length > LENGTH_MAX;
    }

    /**
     * Why the introduction failed when the wire ended with {@code reason}: says how far it had
     * come.
     */
    MeshException ended(String reason) {
        if (farewell != null) {
            return farewell;
        }
        boolean comparesPasswords = introduction.comparesPasswords();
        String why = reason;
        if (reason.equals(Wire.END)) {
            introduction.endOfStream();
            if (introduction.result() instanceof IntroductionResult.Failed failed) {
                why = failed.reason();
            }
        } else if (!introduction.pastHeader()) {
            why = "failed to receive remote protocol header: " + reason;
        }
        return comparesPasswords
                ? new MeshException(why + " when passwords were compared", CloseCause.PASSWORD)
                : new MeshException(why);
    }

    boolean isRemoteUnencrypted() {
        return introduction.isRemoteUnencrypted();
    }

    /**
     * The standing of a peer whose introduction is complete.
     *
     * @throws MeshException if two hosts with passwords have met unencrypted, because the acceptor
     *     got its password between two of the dialler's attempts
     */
    Authentication authentication(IntroductionResult.Done done, Consumer<ProtocolMessage> sender)
            throws MeshException {
        MemberSession session =
                new MemberSession(parts.loop(), parts.members(), member, done.remote(), sender);
        boolean hasKeyring = done.remote().others().containsKey(PasswordProofs.FEATURE);
        if (done.sessionKey() == null) {
            if (hasKeyring && hasSecrets()) {
                throw new MeshException("both peers have passwords; reconnecting with encryption");
            }
            return new Authentication(parts, null, session, false);
        }
        Password password = passwords.get(introduction.passwordIndex());
        return new Authentication(
                parts,
                new PasswordProofs(password, done.sessionKey(), outbound, hasKeyring),
                session,
                introduction.featuresKey().isPresent());
    }

    /** Our incarnation as the other end receives it. */
    Incarnation announced() {
        return announced;
    }

    /** The number by which both ends know the connection. */
    long connectionUid(Features remote) {
        return remote.connectionUid(connectionId);
    }

    /** Whether both ends trust the network between them. */
    boolean trusted(Features remote) {
        return remoteTrusted && remote.trusted();
    }

    /** The channels on which both ends have announced that they take deltas. */
    Set<String> deltaChannels(Features remote) {
        return parts.config().topologyDeltas()
                ? TopologyDeltas.taken(remote.others(), deltaChannels)
                : Set.of();
    }

    private KeyPair makeKeys() {
        KeyPair keys = KeyPair.generate(parts.secrets());
        publicKey = keys.publicKey();
        return keys;
    }

    private void tellKey(IntroductionResult.Done done) {
        if (done.sessionKey() != null) {
            PeerName self = parts.config().name();
            PeerName remote = done.remote().name();
            introduction
                    .featuresKey()
                    .ifPresent(key -> {
                        parts.config().sessions().featuresSealed(publicKey, key);
                        Arrays.fill(key, (byte) 0);
                    });
            parts.config()
                    .sessions()
                    .begun(
                            publicKey,
                            done.sessionKey(),
                            outbound ? self : remote,
                            outbound ? remote : self);
        }
    }

    private Features ourselves() {
        Peer self = parts.peers().self();
        return Features.announced(
                self.name(),
                self.nickName(),
                self.uid(),
                connectionId,
                self.shortId(),
                remoteTrusted,
                parts.overlays().stream().map(Overlay::name).toList(),
                further());
    }

    /** The features that only weaved peers understand. */
    private Map<String, String> further() {
        Map<String, String> features = new HashMap<>();
        features.put(Incarnation.FEATURE, announced.toFeature());
        features.put(UnderlayFeature.NAME, UnderlayFeature.VALUE);
        if (hasSecrets()) {
            features.put(PasswordProofs.FEATURE, "1");
            features.put(MemberProof.FEATURE, "");
        }
        if (parts.config().topologyDeltas()) {
            features.put(TopologyDeltas.FEATURE, TopologyDeltas.announced(deltaChannels));
        }
        parts.overlays().forEach(overlay -> features.putAll(overlay.features()));
        return features;
    }

    private boolean hasSecrets() {
        return !parts.members().secretsToDial(parts.keyring().get()).isEmpty();
    }

    private void goOn() throws MeshException {
        if (isLong()) {
            throw new MeshException("the handshake message is too long");
        }
        extendDeadline();
    }

    /** Only once, so that a caller cannot hold its place by sending slowly. */
    private void extendDeadline() {
        if (!headerAccepted && introduction.pastHeader()) {
            headerAccepted = true;
            deadline.set(parts.times().readTimeout());
        }
    }
}
