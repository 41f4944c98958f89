package weave.gossip.mesh;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import weave.core.peer.PeerName;
import weave.gossip.join.JoinOutcome;
import weave.gossip.join.JoinRequest;
import weave.gossip.join.MemberProof;
import weave.gossip.join.MembershipMessage;
import weave.gossip.membership.Administration;
import weave.gossip.membership.Credential;
import weave.gossip.membership.FieldReader;
import weave.gossip.membership.FieldWriter;
import weave.gossip.membership.HostIdentity;
import weave.gossip.membership.JoinToken;
import weave.gossip.membership.LogRecord;
import weave.gossip.membership.MemberKey;
import weave.gossip.membership.MembershipException;
import weave.gossip.membership.SigningKey;
import weave.gossip.membership.TestRecords;
import weave.gossip.testkit.InMemoryNetwork;
import weave.gossip.testkit.VirtualLoop;
import weave.gossip.wire.ProtocolMessage;
import weave.testkit.Seed;

/** A host without a valid certificate or token learns no name and changes nothing. */
class MemberHandshakeTest {
    private static final PeerName STRANGER = TestPeer.nameOf(99);

    private final Random random = new Random(Seed.next(MemberHandshakeTest.class));
    private final VirtualLoop loop = new VirtualLoop();
    private final InMemoryNetwork network = new InMemoryNetwork(loop, random);
    private final SigningKey ownKey = SigningKey.generate(random);
    private TestMember founder;
    private TestMember member;

    /** These hosts are off, and lend their identities to the scripted end. */
    private TestMember absent;

    private TestMember revoked;
    private TestMember demoted;

    /** What the other end of a member's connection has, or does. */
    enum Stranger {
        NOTHING,
        FINGERPRINT,
        NETWORK_KEY,
        VERSION_1,
        NO_ML_KEM,
        RELAYED_PROOF,
        REFLECTED_PROOF,
        PROOF_OF_THE_OTHER_ROLE,
        LOW_ORDER_EXCHANGE,
        TRUNCATED_PROOF,
        ANOTHER_MEMBERS_CERTIFICATE,
        ANOTHER_MEMBERS_NAME,
        UNCERTIFIED_NAME,
        UNLOGGED_CERTIFICATE_OF_ANOTHER_KEY,
        UNLOGGED_CERTIFICATE_OF_ANOTHER_NAME,
        REVOKED_KEY,
        REVOKED_KEY_CERTIFIED_AGAIN,
        ANOTHER_NETWORK,
        FORGED_CERTIFICATE,
        CERTIFIED_BY_A_MEMBER,
        CERTIFIED_AFTER_A_DEMOTION,
        CERTIFIED_AFTER_A_REVOCATION,
        CERTIFIED_BY_A_VOID_ADMINISTRATOR
    }

    enum Request {
        EXPIRED,
        USED,
        WITHDRAWN,
        GUESSED_SECRET,
        REPLAYED,
        KEY_OF_A_MEMBER,
        LOW_ORDER_KEY,
        NAME_OF_A_MEMBER,
        REVOKED_KEY
    }

    @BeforeEach
    void startNetwork() throws MembershipException {
        founder = new TestMember(loop, network, random, 1).found();
        member = joined(2, false);
        absent = joined(3, false);
        revoked = joined(4, true);
        demoted = joined(5, true);
        Stream.of(absent, revoked, demoted).forEach(TestMember::stop);
        founder.admin().revoke(founder.entryOf(revoked));
        founder.admin().demote(founder.entryOf(demoted));
        loop.runSeconds(5);
    }

    @ParameterizedTest
    @EnumSource
    void shouldRevealAndChangeNothingWhenACallerIsNoMember(Stranger kind) {
        for (TestMember target : List.of(founder, member)) {
            ScriptedMember caller = stranger(kind, true);

            caller.dial(network, target.peer);

            assertNothingChanges(caller);
            assertFalse(hasLearnedAName(caller));
        }
    }

    /** The dialler proves itself first, so only the network key hides its name. */
    @ParameterizedTest
    @EnumSource
    void shouldChangeNothingWhenAnAcceptorIsNoMember(Stranger kind) {
        ScriptedMember acceptor = stranger(kind, false);
        acceptor.listen(network);

        member.peer.router.connect(List.of(ScriptedMember.HOST.getHostAddress()), false);

        assertNothingChanges(acceptor);
        assertFalse(acceptor.hasLearned(absent));
        assertEquals(
                !List.of(Stranger.NOTHING, Stranger.FINGERPRINT, Stranger.VERSION_1).contains(kind),
                acceptor.hasLearned(member));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldAdmitTheOtherEndWhenItsCertificateIsValid(boolean dialler) {
        LogRecord unlogged = chainOf(founder).certify(ownKey.publicKey(), STRANGER, false);
        for (ScriptedMember end :
                List.of(ScriptedMember.of(absent.identity, dialler), showing(dialler, unlogged))) {
            Transport.Listener port = dialler ? null : end.listen(network);
            if (dialler) {
                end.dial(network, member.peer);
            } else {
                member.peer.router.connect(List.of(ScriptedMember.HOST.getHostAddress()), false);
            }

            assertTrue(loop.runUntil(60, () -> member.peer.router.isNeighbour(end.name)));
            loop.runSeconds(1);
            assertTrue(end.hasLearned(member));
            end.send(new ProtocolMessage(ProtocolMessage.MEMBERSHIP, new byte[0]));
            assertTrue(loop.runUntil(1, () -> end.isClosed));
            Stream.ofNullable(port).forEach(Transport.Listener::close);
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldRevealAndChangeNothingWhenARequestToJoinIsInvalid(Request kind) throws Exception {
        JoinToken token = founder.invite(false, false);
        Function<byte[], byte[]> prover = token::prove;
        MemberKey key = ownKey.publicKey();
        Function<byte[], byte[]> signer = message -> ownKey.sign("weaved join", message);
        PeerName name = STRANGER;
        Administration issuer = founder.admin();
        switch (kind) {
            case EXPIRED -> loop.runSeconds(3602);
            case USED -> issuer.admit(token.id(), newKey(), TestPeer.nameOf(50), "");
            case WITHDRAWN -> issuer.withdraw(founder.membership().roster().tokens().getLast());
            case GUESSED_SECRET -> prover = founder.invite(false, false)::prove;
            case KEY_OF_A_MEMBER -> {
                key = absent.key();
                name = absent.peer.name;
            }
            case LOW_ORDER_KEY -> {
                // The neutral element, under which this signature fits every message.
                byte[] signature = new byte[MemberKey.SIGNATURE_LENGTH];
                signature[0] = 1;
                key = MemberKey.read(new FieldReader(signature));
                signer = _ -> signature;
            }
            case NAME_OF_A_MEMBER -> name = absent.peer.name;
            case REVOKED_KEY -> {
                key = revoked.key();
                signer = message -> revoked.identity.key().sign("weaved join", message);
            }
            case REPLAYED -> {}
        }
        loop.runSeconds(1);
        ScriptedMember caller = requesting(token, key, name, prover, signer);
        if (kind == Request.REPLAYED) {
            Map<String, String> earlier = caller.proofs.apply(new byte[32]);
            caller.proofs = _ -> earlier;
        }

        caller.dial(network, founder.peer);

        assertNothingChanges(caller);
        assertFalse(hasLearnedAName(caller));
    }

    @Test
    void shouldIssueACertificateButAdmitNoConnectionWhenARequestIsValid() throws Exception {
        JoinToken token = founder.invite(false, false);
        ScriptedMember caller =
                requesting(
                        token,
                        ownKey.publicKey(),
                        STRANGER,
                        token::prove,
                        message -> ownKey.sign("weaved join", message));

        caller.dial(network, founder.peer);
        loop.runSeconds(1);

        assertInstanceOf(MembershipMessage.Welcome.class, caller.membershipMessages().getFirst());
        caller.send(ProtocolMessage.heartbeat());
        assertFalse(loop.runUntil(5, () -> founder.peer.router.isNeighbour(STRANGER)));
        assertTrue(caller.isClosed);
    }

    /** The new host has no records, so it cannot know that the answering key is revoked. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldNotJoinWhenAFormerAdministratorAnswersForTheIssuer(boolean isPreview)
            throws MembershipException {
        HostIdentity rogue = revoked.identity;
        List<String> address = List.of(ScriptedMember.HOST.getHostAddress());
        JoinToken token = founder.invite(false, false, address);
        loop.runSeconds(1);
        ScriptedMember acceptor = ScriptedMember.of(rogue, false);
        acceptor.secret = JoinToken.joinKey(rogue.network());
        acceptor.listen(network);
        TestMember joiner = new TestMember(loop, network, random, 6);
        LogRecord certificate =
                chainOf(revoked).certify(ownKey.publicKey(), joiner.peer.name, false);
        Function<byte[], Map<String, String>> proofs = acceptor.proofs;
        acceptor.proofs =
                hash -> {
                    MembershipMessage welcome =
                            new MembershipMessage.Welcome(
                                    rogue.founding(),
                                    acceptor.name,
                                    proofIn(proofs.apply(hash)),
                                    new Credential(List.of(termOf(revoked), certificate)),
                                    Map.of());
                    loop.execute(() -> acceptor.send(welcome.encode()));
                    return Map.of(JoinRequest.FEATURE, acceptor.remote.get(JoinRequest.FEATURE));
                };

        assertInstanceOf(
                JoinOutcome.Failed.class,
                joiner.request(token, ownKey, joiner.peer.name, isPreview));

        ScriptedMember thief = new ScriptedMember(acceptor.secret);
        thief.name = joiner.peer.name;
        thief.proofs = _ -> Map.of(JoinRequest.FEATURE, acceptor.remote.get(JoinRequest.FEATURE));
        thief.dial(network, founder.peer);
        assertNothingChanges(thief);
    }

    private ScriptedMember stranger(Stranger kind, boolean dialler) {
        HostIdentity lent = absent.identity;
        ScriptedMember end = ScriptedMember.of(lent, dialler);
        MemberKey key = ownKey.publicKey();
        switch (kind) {
            case NOTHING -> end = new ScriptedMember(null);
            case FINGERPRINT -> end = new ScriptedMember(JoinToken.joinKey(lent.network()));
            case NETWORK_KEY -> end = new ScriptedMember(lent.networkKey());
            case VERSION_1 -> end.version = 1;
            case NO_ML_KEM -> {
                end.usesMlKem = false;
                end.features.putAll(end.proofs.apply(new byte[32]));
            }
            case RELAYED_PROOF -> {
                Map<String, String> overheard = overhear(dialler);
                end.name = founder.peer.name;
                end.proofs = _ -> overheard;
            }
            case REFLECTED_PROOF -> {
                ScriptedMember mirror = end;
                Map<String, String> overheard = overhear(!dialler);
                end.name = dialler ? founder.peer.name : member.peer.name;
                end.proofs = _ -> dialler ? overheard : proofOnly(mirror.remote);
            }
            case PROOF_OF_THE_OTHER_ROLE -> end = ScriptedMember.of(lent, !dialler);
            case LOW_ORDER_EXCHANGE -> end.zeroesKeys = true;
            case TRUNCATED_PROOF -> end.proofs = _ -> Map.of(MemberProof.FEATURE, "AAAA");
            case ANOTHER_MEMBERS_CERTIFICATE ->
                    end.proving(lent.network(), ownKey, lent.credential(), dialler);
            case ANOTHER_MEMBERS_NAME -> end.name = demoted.peer.name;
            case UNCERTIFIED_NAME -> end.name = STRANGER;
            case UNLOGGED_CERTIFICATE_OF_ANOTHER_KEY ->
                    end = showing(dialler, chainOf(founder).certify(newKey(), STRANGER, false));
            case UNLOGGED_CERTIFICATE_OF_ANOTHER_NAME ->
                    end =
                            showing(
                                    dialler,
                                    chainOf(founder).certify(key, TestPeer.nameOf(7), false));
            case REVOKED_KEY -> end = ScriptedMember.of(revoked.identity, dialler);
            case REVOKED_KEY_CERTIFIED_AGAIN -> {
                LogRecord again = chainOf(founder).certify(revoked.key(), STRANGER, false);
                Credential credential = new Credential(List.of(again));
                end.name = STRANGER;
                end.proving(lent.network(), revoked.identity.key(), credential, dialler);
            }
            case ANOTHER_NETWORK -> {
                end =
                        ScriptedMember.of(
                                HostIdentity.found(STRANGER, "", absent.now(), random), dialler);
                end.secret = lent.networkKey();
            }
            case FORGED_CERTIFICATE -> {
                TestRecords forged = new TestRecords(ownKey, termOf(founder), termOf(founder));
                end = showing(dialler, forged.certify(key, STRANGER, false));
            }
            case CERTIFIED_BY_A_MEMBER -> end = certifiedBy(absent, dialler);
            case CERTIFIED_AFTER_A_DEMOTION -> end = certifiedBy(demoted, dialler);
            case CERTIFIED_AFTER_A_REVOCATION -> end = certifiedBy(revoked, dialler);
            case CERTIFIED_BY_A_VOID_ADMINISTRATOR -> {
                SigningKey deputy = SigningKey.generate(random);
                LogRecord term = chainOf(revoked).certify(deputy.publicKey(), STRANGER, true);
                LogRecord own = new TestRecords(deputy, term, term).certify(key, STRANGER, false);
                end = showing(dialler, termOf(revoked), term, own);
            }
        }
        return end;
    }

    /** The founder's proof, from a connection with the absent member. */
    private Map<String, String> overhear(boolean asDialler) {
        ScriptedMember end = ScriptedMember.of(absent.identity, !asDialler);
        List<String> address = List.of(ScriptedMember.HOST.getHostAddress());
        if (asDialler) {
            Transport.Listener port = end.listen(network);
            founder.peer.router.connect(address, false);
            assertTrue(loop.runUntil(5, end::isIntroduced));
            founder.peer.router.forget(address);
            port.close();
        } else {
            end.dial(network, founder.peer);
            assertTrue(loop.runUntil(5, end::isIntroduced));
        }
        end.send(new ProtocolMessage(ProtocolMessage.MEMBERSHIP, new byte[0]));
        loop.runSeconds(10);
        return proofOnly(end.remote);
    }

    private static Map<String, String> proofOnly(Map<String, String> features) {
        return Map.of(MemberProof.FEATURE, features.get(MemberProof.FEATURE));
    }

    private static MemberProof proofIn(Map<String, String> features) {
        try {
            return MemberProof.ofFeature(features.get(MemberProof.FEATURE));
        } catch (MembershipException e) {
            throw new AssertionError(e);
        }
    }

    private ScriptedMember certifiedBy(TestMember issuer, boolean dialler) {
        LogRecord own = chainOf(issuer).certify(ownKey.publicKey(), STRANGER, false);
        return showing(dialler, termOf(issuer), own);
    }

    private ScriptedMember showing(boolean dialler, LogRecord... path) {
        return new ScriptedMember(founder.identity.networkKey())
                .proving(
                        founder.identity.network(), ownKey, new Credential(List.of(path)), dialler);
    }

    private ScriptedMember requesting(
            JoinToken token,
            MemberKey key,
            PeerName name,
            Function<byte[], byte[]> prover,
            Function<byte[], byte[]> signer) {
        ScriptedMember caller = new ScriptedMember(JoinToken.joinKey(token.network()));
        FieldWriter out = new FieldWriter().i64(token.id()).bytes(key.bytes());
        byte[] fields = out.bytes(name.toBytes()).u8(0).toBytes();
        caller.proofs =
                hash -> {
                    byte[] message = new FieldWriter().bytes(fields).bytes(hash).toBytes();
                    FieldWriter request = new FieldWriter().bytes(fields);
                    request.bytes(prover.apply(message)).bytes(signer.apply(message));
                    String value = Base64.getEncoder().encodeToString(request.toBytes());
                    return Map.of(JoinRequest.FEATURE, value);
                };
        return caller;
    }

    /** The end goes on as if it were admitted: it asks for the log and offers a valid record. */
    private void assertNothingChanges(ScriptedMember end) {
        List<Object> before = observe();
        TestRecords offered = chainOf(founder).pad(1);
        assertFalse(loop.runUntil(1, () -> end.isIntroduced() && !observe().equals(before)));
        if (end.isIntroduced()) {
            end.send(new MembershipMessage.Summary(List.of(), true).encode());
            end.send(new MembershipMessage.Records(offered.all).encode());
        }
        assertFalse(loop.runUntil(2, () -> !observe().equals(before)));
        assertTrue(end.isClosed);
    }

    private List<Object> observe() {
        return Stream.of(founder, member)
                .<Object>map(it ->
                        List.of(it.peer.status().peers(), it.peer.router.identity(), it.saved))
                .toList();
    }

    private boolean hasLearnedAName(ScriptedMember end) {
        return Stream.of(founder, member, absent, revoked, demoted).anyMatch(end::hasLearned);
    }

    private MemberKey newKey() {
        return SigningKey.generate(random).publicKey();
    }

    private LogRecord termOf(TestMember host) {
        return founder.entryOf(host).certificate();
    }

    private TestRecords chainOf(TestMember host) {
        return new TestRecords(host.identity.key(), termOf(host), termOf(host));
    }

    private TestMember joined(int number, boolean isAdministrator) throws MembershipException {
        TestMember host = new TestMember(loop, network, random, number, number, false);
        assertInstanceOf(
                JoinOutcome.Accepted.class, host.join(founder.invite(false, isAdministrator)));
        loop.runSeconds(1);
        return host;
    }
}
