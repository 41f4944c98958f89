package weave.gossip.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import weave.core.peer.PeerName;
import weave.gossip.join.MembershipMessage;
import weave.testkit.Seed;
import weave.testkit.Soak;

/** One host's log: contested names, late records, and its limits. */
class MembershipLogTest {
    private static final Administration.TokenTerms REUSABLE =
            new Administration.TokenTerms(Duration.ofHours(1), true, false, List.of("host1"));

    private final Random random = new Random(Seed.next(MembershipLogTest.class));
    private final HostIdentity founder = HostIdentity.found(name(0), "", Instant.EPOCH, random);
    private final LogRecord founding = founder.founding();
    private final TestRecords chain = new TestRecords(founder.key(), founding, founding);
    private final SigningKey deputy = SigningKey.generate(random);

    @Test
    void shouldAdmitTheLastAdministratorWhenAnEarlierMemberHasItsName() throws MembershipException {
        chain.certify(anyKey(), name(1), false);
        LogRecord term = chain.certify(deputy.publicKey(), name(1), true);
        TestRecords own = new TestRecords(deputy, term, term);
        own.add(new Statement.Revocation(founder.key().publicKey(), List.of(term.id())));

        Roster roster = open(chain, own).roster();

        assertEquals(deputy.publicKey(), roster.holderOf(name(1)).orElseThrow().key());
        assertEquals(Member.Status.ADMINISTRATOR, roster.administrators().getFirst().status());
    }

    @Test
    void shouldVoidAllThatRestsOnACertificateWhenItFollowsTheLastValidRecord() throws Exception {
        LogRecord term = chain.certify(deputy.publicKey(), name(1), true);
        TestRecords own = new TestRecords(deputy, term, term);
        LogRecord valid = own.certify(anyKey(), name(2), false);
        SigningKey puppet = SigningKey.generate(random);
        LogRecord voidTerm = own.certify(puppet.publicKey(), name(3), true);
        TestRecords late = new TestRecords(puppet, voidTerm, voidTerm);
        late.certify(anyKey(), name(4), false);
        late.add(new Statement.Revocation(valid.certificate().key(), List.of()));
        Membership host = open(chain, own, late);

        chain.add(new Statement.Revocation(deputy.publicKey(), List.of(valid.id())));
        host.merge(chain.all);

        assertEquals(Set.of(name(1), name(3), name(4)), host.roster().revokedNames());
    }

    @Test
    void shouldLetTheSeniorWinWhenItsRevocationEndsALongChain() throws MembershipException {
        LogRecord term = chain.certify(deputy.publicKey(), name(1), true);
        TestRecords own = new TestRecords(deputy, term, term);
        own.add(new Statement.Revocation(founder.key().publicKey(), List.of(term.id())));
        Membership host = open(chain, own);

        chain.pad(1000).add(new Statement.Revocation(deputy.publicKey(), List.of()));
        host.merge(chain.all);

        assertTrue(host.roster().isRevoked(deputy.publicKey()));
        assertFalse(host.roster().isRevoked(founder.key().publicKey()));
    }

    @Test
    void shouldTakeLateRecordsBeyondTheLimitWhenAValidOneNamesThem() throws MembershipException {
        LogRecord term = chain.certify(deputy.publicKey(), name(1), true);
        chain.add(new Statement.Demotion(deputy.publicKey(), List.of(), List.of(term.id())));
        Membership host = open(chain);
        TestRecords late = new TestRecords(deputy, term, term).pad(1000);
        host.merge(late.all);
        assertFalse(host.roster().records().contains(late.all.getLast()));

        List<Digest> last = List.of(late.all.getLast().id());
        LogRecord revocation = chain.add(new Statement.Revocation(deputy.publicKey(), last));
        host.merge(Stream.concat(late.all.stream(), Stream.of(revocation)).toList());

        assertTrue(host.roster().isRevoked(deputy.publicKey()));
    }

    @Test
    void shouldStillRevokeWhenTheLogIsTooFullToAdmit() throws MembershipException {
        Membership host = open(chain);
        long token = host.administration().invite(REUSABLE, random).id();
        MemberKey member = deputy.publicKey();
        host.administration().admit(token, member, name(1), "");
        // The largest records, to fill the log with few signatures.
        while (LogRecord.encodeAll(chain.all).length < 7 << 20) {
            List<Digest> many = Stream.generate(founding::id).limit(2000).toList();
            chain.add(new Statement.Demotion(anyKey(), List.of(), many));
        }
        host.merge(chain.all);
        MemberKey late = SigningKey.generate(random).publicKey();

        assertEquals(
                Optional.of(Refusal.LOG_FULL),
                host.administration()
                        .check(token, new Applicant(late, name(2), "", true, Optional.empty())));
        assertThrows(
                MembershipException.class, () -> host.administration().invite(REUSABLE, random));
        host.administration().withdraw(host.roster().tokens().getFirst());
        host.administration().revoke(host.roster().member(member).orElseThrow());

        Membership empty = open();
        empty.merge(host.missingFrom(empty.heads()));
        assertTrue(empty.roster().isRevoked(member));
    }

    /** A tenth of the hosts is revoked, and half of those were administrators. */
    @Soak
    @Test
    void shouldNotStallTheControlLoopWhenTheLogIsNearlyFull() throws MembershipException {
        for (int n = 1; n <= 33_500; n++) {
            MemberKey key = anyKey();
            chain.certify(key, name(n), n % 20 == 0);
            if (n % 10 == 0) {
                chain.add(new Statement.Revocation(key, List.of()));
            }
        }
        Membership host = open(chain);
        Administration issuer = host.administration();
        long token = issuer.invite(REUSABLE, random).id();
        List<Long> millis = new ArrayList<>();

        for (int n = 0; n < 21; n++) {
            MemberKey key = SigningKey.generate(random).publicKey();
            List<Head> before = host.heads();
            long start = System.nanoTime();
            issuer.admit(token, key, name(50_000 + n), "");
            issuer.revoke(host.roster().member(key).orElseThrow());
            for (int neighbour = 0; neighbour < 200; neighbour++) {
                List<LogRecord> missing = host.missingFrom(before);
                assertTrue(new MembershipMessage.Records(missing).encode().payload().length < 500);
            }
            millis.add((System.nanoTime() - start) / 1_000_000);
        }

        System.out.println("a join and a revocation, in ms: " + millis);
        assertTrue(millis.stream().sorted().toList().get(10) < 250, millis::toString);
    }

    private Membership open(TestRecords... chains) throws MembershipException {
        return new Membership(
                founder,
                Stream.of(chains).flatMap(it -> it.all.stream()).toList(),
                _ -> CompletableFuture.completedFuture(null),
                InstantSource.fixed(Instant.EPOCH));
    }

    private MemberKey anyKey() {
        byte[] bytes = new byte[MemberKey.LENGTH];
        random.nextBytes(bytes);
        return new MemberKey(bytes);
    }

    private static PeerName name(int number) {
        return new PeerName(0x020000000000L + number);
    }
}
