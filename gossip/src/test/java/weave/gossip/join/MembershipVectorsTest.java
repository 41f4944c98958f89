package weave.gossip.join;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import weave.core.peer.PeerName;
import weave.gossip.handshake.Transcript;
import weave.gossip.membership.Administration;
import weave.gossip.membership.Applicant;
import weave.gossip.membership.Credential;
import weave.gossip.membership.Digest;
import weave.gossip.membership.FieldReader;
import weave.gossip.membership.FieldWriter;
import weave.gossip.membership.HostIdentity;
import weave.gossip.membership.JoinToken;
import weave.gossip.membership.LogRecord;
import weave.gossip.membership.Membership;
import weave.gossip.membership.MembershipException;
import weave.gossip.membership.SigningKey;

/** The vectors of docs/protocol/membership.md, which Python's hashlib and cryptography computed. */
class MembershipVectorsTest {
    private static final Path PAGE = Path.of("../docs/protocol/membership.md");
    private static final Pattern ROW =
            Pattern.compile("(?m)^\\| ([^|`]+) \\| `([\\w-]{64,})` \\|$");
    private static final Instant NOW = Instant.ofEpochSecond(1_800_000_000);
    private static final PeerName FOUNDER = PeerName.parse("02:00:00:00:00:01");
    private static final PeerName MEMBER = PeerName.parse("02:00:00:00:00:02");

    private final Map<String, String> values = new TreeMap<>();

    @Test
    void shouldComputeThePagesValuesWhenGivenItsInputs() throws IOException, MembershipException {
        Membership founder = membership(founder());
        HostIdentity first = founder.identity();
        SigningKey key = SigningKey.generate(new Counter(7));
        Administration admin = founder.administration();
        var terms =
                new Administration.TokenTerms(
                        Duration.ofHours(1), false, false, List.of("10.0.0.1"));
        JoinToken token = admin.invite(terms, new Counter(9));
        Credential credential =
                admin.admit(
                        token.id(),
                        new Applicant(key.publicKey(), MEMBER, "host2", false, Optional.empty()));
        Membership member = membership(HostIdentity.of(key, first.founding(), credential));
        admin.revoke(founder.roster().holderOf(MEMBER).orElseThrow());
        Transcript hashes = Transcript.of(fill(3, 32), fill(4, 32), fill(5, 1184), fill(6, 1088));
        JoinRequest request = JoinRequest.of(token, key, MEMBER, false, hashes.ofDialler());
        List<LogRecord> records = founder.roster().records();

        put("founder's key", first.key().publicKey().bytes());
        put("member's key", key.publicKey().bytes());
        put("fingerprint", first.network().bytes());
        put("network key", first.networkKey());
        put("join key", JoinToken.joinKey(first.network()));
        put("invitation id", records.get(1).id().bytes());
        put("certificate id", records.get(2).id().bytes());
        put("revocation id", records.get(3).id().bytes());
        values.put("token", token.reveal());
        put("T(dialler)", hashes.ofDialler());
        put("T(acceptor)", hashes.ofAcceptor());
        put("token proof", request.proof());
        put("request signature", request.signature());
        put("issuer proof", admin.proveIssuer(token.id(), hashes.ofAcceptor()));
        put(
                "member's signature as dialler",
                MemberProof.of(member, true, hashes.ofDialler()).signature());
        put(
                "founder's signature as acceptor",
                MemberProof.of(founder, false, hashes.ofAcceptor()).signature());

        Map<String, String> documented = new TreeMap<>();
        ROW.matcher(Files.readString(PAGE))
                .results()
                .forEach(row -> documented.put(row.group(1), row.group(2)));
        assertEquals(documented, values);
    }

    private void put(String name, byte[] value) {
        values.put(name, HexFormat.of().formatHex(value));
    }

    /** As 0.2.0 founds a network, without the flag for documents. */
    private static HostIdentity founder() throws MembershipException {
        SigningKey key = SigningKey.generate(new Counter(1));
        FieldWriter body = new FieldWriter().bytes(key.publicKey().bytes());
        body.bytes(FOUNDER.toBytes()).u8(1).i64(0).text("host1");
        FieldWriter record =
                new FieldWriter().bytes(fill(0, 32)).bytes(Digest.of(fill(2, 32)).bytes());
        record.i64(0).i64(NOW.getEpochSecond()).u8(1).block(body.toBytes());
        record.bytes(key.sign("weaved record", record.toBytes()));
        return HostIdentity.of(
                key, LogRecord.read(new FieldReader(record.toBytes())), new Credential(List.of()));
    }

    private static Membership membership(HostIdentity identity) throws MembershipException {
        return new Membership(
                identity, List.of(), _ -> CompletableFuture.completedFuture(null), () -> NOW);
    }

    private static byte[] fill(int value, int length) {
        byte[] bytes = new byte[length];
        Arrays.fill(bytes, (byte) value);
        return bytes;
    }

    /** Each draw is the next number, or an array that is filled with it. */
    private static final class Counter implements RandomGenerator {
        private int next;

        Counter(int first) {
            next = first;
        }

        @Override
        public void nextBytes(byte[] bytes) {
            Arrays.fill(bytes, (byte) nextLong());
        }

        @Override
        public long nextLong(long origin, long bound) {
            return nextLong();
        }

        @Override
        public long nextLong() {
            return next++;
        }
    }
}
