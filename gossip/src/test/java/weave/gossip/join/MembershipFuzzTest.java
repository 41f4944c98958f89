package weave.gossip.join;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import weave.core.peer.PeerName;
import weave.gossip.handshake.Transcript;
import weave.gossip.membership.Administration;
import weave.gossip.membership.Credential;
import weave.gossip.membership.Digest;
import weave.gossip.membership.FieldReader;
import weave.gossip.membership.FieldWriter;
import weave.gossip.membership.Grant;
import weave.gossip.membership.HostIdentity;
import weave.gossip.membership.JoinToken;
import weave.gossip.membership.LogRecord;
import weave.gossip.membership.Member;
import weave.gossip.membership.MemberKey;
import weave.gossip.membership.Membership;
import weave.gossip.membership.MembershipException;
import weave.gossip.membership.Openness;
import weave.gossip.membership.Refusal;
import weave.gossip.membership.SignedDocument;
import weave.gossip.membership.SigningKey;
import weave.testkit.Seed;

/**
 * Damaged membership data causes nothing but a {@link MembershipException}, and what still parses
 * gains no authority.
 */
class MembershipFuzzTest {
    private static final int ROUNDS = Seed.rounds(1500);
    private static final PeerName NAME = new PeerName(0x020000000002L);
    private static final Transcript TRANSCRIPT = new Transcript(new byte[32], new byte[32]);

    private final Random random = new Random(Seed.next(MembershipFuzzTest.class));
    private final HostIdentity founder =
            HostIdentity.found(new PeerName(0x020000000001L), "host1", Instant.EPOCH, random);
    private final SigningKey key = SigningKey.generate(random);
    private Membership network;
    private JoinToken token;
    private HostIdentity identity;
    private MemberProof proof;

    private interface Parser {
        void parse(byte[] input) throws MembershipException;
    }

    /** The log has a record of each kind. */
    @BeforeEach
    void foundNetwork() throws MembershipException {
        network = open(founder);
        Administration issuer = network.administration();
        List<String> addresses = List.of("10.0.0.1", "[fd00::1]:6783");
        token =
                issuer.invite(
                        new Administration.TokenTerms(Duration.ofHours(1), true, true, addresses),
                        random);
        Credential credential = issuer.admit(token.id(), key.publicKey(), NAME, "host2");
        identity = HostIdentity.of(key, founder.founding(), credential);
        proof = MemberProof.of(open(identity), true, TRANSCRIPT.ofDialler());
        Grant grant = Grant.of(List.of("web", "db"), Optional.of(Duration.ofHours(1)));
        var terms =
                new Administration.TokenTerms(Duration.ofHours(1), true, false, addresses, grant);
        MemberKey ephemeral = SigningKey.generate(random).publicKey();
        issuer.admit(issuer.invite(terms, random).id(), ephemeral, new PeerName(3), "host3");
        issuer.publishPolicy(ascii("rules"), 0);
        network.declare(new Openness(true, false));
        Member member = network.roster().member(key.publicKey()).orElseThrow();
        issuer.withdraw(network.roster().tokens().getFirst());
        issuer.demote(member);
        issuer.revoke(member);
    }

    @Test
    void shouldAddOnlyGenuineRecordsWhenALogIsDamaged() {
        List<LogRecord> genuine = network.roster().records();
        fuzz(
                LogRecord.encodeAll(genuine),
                input -> {
                    Membership host = open(founder);
                    host.merge(LogRecord.readAll(new FieldReader(input)));
                    assertTrue(genuine.containsAll(host.roster().records()));
                });
    }

    @Test
    void shouldEvaluateOrRefuseARecordWhenAnAdministratorSignsNonsense() {
        List<LogRecord> genuine = network.roster().records();
        for (LogRecord record : genuine) {
            byte[] bytes = LogRecord.encodeAll(List.of(record));
            fuzz(
                    ROUNDS / genuine.size(),
                    Arrays.copyOf(bytes, bytes.length - 64),
                    input -> {
                        byte[] signature = founder.key().sign("weaved record", input);
                        byte[] signed = new FieldWriter().bytes(input).bytes(signature).toBytes();
                        network.merge(LogRecord.readAll(new FieldReader(signed)));
                        assertTrue(network.administration().isAdministrator());
                    });
        }
    }

    @Test
    void shouldAddOnlyGenuineDocumentsWhenADeliveryIsDamaged() throws MembershipException {
        List<SignedDocument> genuine = network.documents().all();
        Membership host = open(founder);
        fuzz(
                new MembershipMessage.Delivery(genuine).encode().payload(),
                input -> {
                    if (MembershipMessage.decode(input) instanceof MembershipMessage.Delivery it) {
                        host.mergeDocuments(it.documents());
                    }
                    assertTrue(genuine.containsAll(host.documents().all()));
                });
        assertEquals(Set.copyOf(genuine), Set.copyOf(host.documents().all()));
    }

    @Test
    void shouldEvaluateOrIgnoreADocumentWhenAnAdministratorSignsNonsense() {
        for (SignedDocument document : network.documents().all()) {
            fuzz(
                    ROUNDS / 3,
                    Arrays.copyOf(document.encode(), document.length() - 64),
                    input -> {
                        byte[] signature = founder.key().sign("weaved document", input);
                        byte[] signed = new FieldWriter().bytes(input).bytes(signature).toBytes();
                        network.mergeDocuments(List.of(SignedDocument.decode(signed)));
                        network.administration().settle();
                        assertTrue(network.administration().isAdministrator());
                    });
        }
    }

    @Test
    void shouldAdmitNobodyElseWhenAProofOrItsCredentialIsDamaged() throws MembershipException {
        Membership host = open(founder);
        fuzz(
                proof.write(new FieldWriter()).toBytes(),
                input -> {
                    MemberProof parsed = MemberProof.ofFeature(base64(input));
                    if (host.check(parsed.key(), NAME, parsed.credential()).isEmpty()
                            && parsed.isSigned(NAME, true, TRANSCRIPT)) {
                        assertEquals(proof.toFeature(), parsed.toFeature());
                    }
                });
        fuzz(ascii(proof.toFeature()), input -> MemberProof.ofFeature(text(input)));
    }

    @Test
    void shouldProveNoOtherRequestWhenOneIsDamaged() {
        String request =
                JoinRequest.of(token, key, NAME, false, TRANSCRIPT.ofDialler()).toFeature();
        fuzz(
                Base64.getDecoder().decode(request),
                input -> {
                    JoinRequest parsed = JoinRequest.ofFeature(base64(input));
                    if (parsed.isProved(network.administration(), TRANSCRIPT)) {
                        assertEquals(request, parsed.toFeature());
                    }
                });
        fuzz(ascii(request), input -> JoinRequest.ofFeature(text(input)));
    }

    @Test
    void shouldParseOrRefuseAMessageWhenItIsDamaged() {
        Map<String, String> facts = Map.of("range", "10.32.0.0/12");
        for (MembershipMessage message :
                List.of(
                        new MembershipMessage.Proof(proof),
                        new MembershipMessage.Summary(network.heads(), true),
                        new MembershipMessage.Records(network.roster().records()),
                        new MembershipMessage.Refused(Refusal.KEY_REVOKED),
                        new MembershipMessage.Checksum(network.documents().digest()),
                        new MembershipMessage.Offer(
                                List.of(network.policy().orElseThrow().stamp())),
                        new MembershipMessage.Want(List.of(founder.network())),
                        new MembershipMessage.Welcome(
                                founder.founding(), NAME, proof, identity.credential(), facts))) {
            fuzz(
                    message.encode().payload(),
                    input -> {
                        if (MembershipMessage.decode(input)
                                instanceof MembershipMessage.Summary it) {
                            assertFalse(
                                    network.missingFrom(it.heads()).contains(founder.founding()));
                        }
                    });
        }
    }

    @Test
    void shouldParseOrRefuseATokenWhenItIsDamaged() {
        String revealed = token.reveal();
        fuzz(
                ascii(revealed),
                input -> assertEquals(revealed, JoinToken.parse(text(input)).reveal()));
        byte[] bytes = Base64.getUrlDecoder().decode(revealed.substring(JoinToken.PREFIX.length()));
        fuzz(
                Arrays.copyOf(bytes, bytes.length - 4),
                input -> {
                    byte[] checksum = Arrays.copyOf(Digest.of(input).bytes(), 4);
                    byte[] checked = new FieldWriter().bytes(input).bytes(checksum).toBytes();
                    String text = JoinToken.PREFIX + Base64.getUrlEncoder().encodeToString(checked);
                    assertFalse(JoinToken.parse(text).addresses().isEmpty());
                });
    }

    @Test
    void shouldYieldNoOtherIdentityWhenOneIsDamaged() {
        fuzz(
                identity.encode(),
                input ->
                        assertEquals(
                                base64(identity.encode()),
                                base64(HostIdentity.decode(input).encode())));
    }

    private void fuzz(byte[] valid, Parser parser) {
        fuzz(ROUNDS, valid, parser);
    }

    private void fuzz(int rounds, byte[] valid, Parser parser) {
        for (int i = 0; i < rounds; i++) {
            byte[] input = damage(random.nextBoolean() ? valid : damage(valid));
            try {
                parser.parse(input);
            } catch (MembershipException e) {
                assertTrue(e.getMessage().matches("[ -~]{1,120}"), e::getMessage);
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError(HexFormat.of().formatHex(input), e);
            }
        }
    }

    private byte[] damage(byte[] valid) {
        if (valid.length == 0) {
            return valid;
        }
        byte[] bytes = valid.clone();
        int from = random.nextInt(bytes.length);
        int to = Math.min(bytes.length, from + 1 + random.nextInt(8));
        switch (random.nextInt(6)) {
            case 0 -> bytes[from] ^= (byte) (1 << random.nextInt(8));
            case 1 -> Arrays.fill(bytes, from, to, (byte) (random.nextBoolean() ? 0 : -1));
            case 2 -> bytes[from] = (byte) random.nextInt(8);
            case 3 -> bytes = Arrays.copyOf(bytes, from);
            case 4 -> {
                byte[] tail = Arrays.copyOfRange(bytes, random.nextInt(bytes.length), bytes.length);
                bytes = new FieldWriter().bytes(Arrays.copyOf(bytes, from)).bytes(tail).toBytes();
            }
            default -> random.nextBytes(bytes);
        }
        return bytes;
    }

    private static Membership open(HostIdentity identity) throws MembershipException {
        return new Membership(
                identity,
                List.of(),
                _ -> CompletableFuture.completedFuture(null),
                InstantSource.fixed(Instant.EPOCH));
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
