package weave.tools.policy.network;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.core.peer.PeerName;
import weave.gossip.membership.Administration;
import weave.gossip.membership.Credential;
import weave.gossip.membership.HostIdentity;
import weave.gossip.membership.LogRecord;
import weave.gossip.membership.Member;
import weave.gossip.membership.Membership;
import weave.gossip.membership.MembershipException;
import weave.gossip.membership.SignedDocument;
import weave.gossip.membership.SigningKey;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;
import weave.tools.policy.Texts;

/** The source on a network's founder, with real signatures and without a mesh. */
class NetworkSourceTest {
    private static final InstantSource CLOCK =
            InstantSource.fixed(Instant.parse("2030-01-01T00:00:00Z"));
    private static final List<String> INVALID =
            List.of(Reasons.NETWORK_POLICY_MISSING, Reasons.NETWORK_POLICY_STALE);

    private final Random random = new Random(1);
    private Optional<Membership> own = Optional.empty();
    private Set<String> groups = Set.of("data");
    private EnforcedFile file;
    private NetworkSource source;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        file = new EnforcedFile(folder + "/weave");
        found();
        restart();
    }

    private void found() throws MembershipException {
        var identity = HostIdentity.found(new PeerName(1), "one", CLOCK.instant(), random);
        own = Optional.of(membership(identity, List.of()));
    }

    private static Membership membership(HostIdentity identity, List<LogRecord> log)
            throws MembershipException {
        return new Membership(identity, log, _ -> CompletableFuture.completedFuture(null), CLOCK);
    }

    private Membership secondAdministrator() throws MembershipException {
        Membership first = own.orElseThrow();
        var terms = new Administration.TokenTerms(Duration.ofHours(1), false, true, List.of("a"));
        long token = first.administration().invite(terms, random).id();
        SigningKey key = SigningKey.generate(random);
        Credential credential =
                first.administration().admit(token, key.publicKey(), new PeerName(2), "two");
        return membership(
                HostIdentity.of(key, first.identity().founding(), credential),
                first.roster().records());
    }

    private void restart() throws IOException {
        source = new NetworkSource(() -> own, () -> groups, file, Runnable::run);
        source.follow();
    }

    private static byte[] body(String name) {
        String text = Texts.file("default", name, "{podSelector: {}}");
        return PolicyHistory.encode(PolicyText.of("f", text.getBytes(UTF_8)), List.of());
    }

    private SignedDocument publish(byte[] body) throws Exception {
        SignedDocument document = own.orElseThrow().administration().publishPolicy(body, 0);
        follow();
        return document;
    }

    private void follow() throws IOException {
        source.membershipChanged();
        source.follow();
    }

    private void assertState(String policy, List<String> reasons) {
        assertEquals(policy, source.snapshot().policies().getFirst().name());
        assertEquals(reasons, source.findings().stream().map(Finding::reason).toList());
        assertEquals(reasons.equals(INVALID), source.attachObstacle().isPresent());
    }

    /** Also in the next daemon. */
    private void assertKeeps(String policy, List<String> reasons) throws IOException {
        assertState(policy, reasons);
        restart();
        assertState(policy, reasons);
    }

    @Test
    void shouldWriteNoTablesAndAttachNothingWhenThereIsNoVersion() throws Exception {
        assertFalse(source.isReady());
        assertTrue(source.attachObstacle().orElseThrow().contains("weave policy apply"));
        publish(new byte[] {9});
        assertFalse(source.isReady());
        publish(body("first"));
        assertKeeps("first", List.of());
    }

    @Test
    void shouldKeepTheRulesWhenANewerVersionIsUnusable() throws Exception {
        publish(body("first"));
        publish(PolicyHistory.encode(PolicyText.of("f", "kind: Later".getBytes(UTF_8)), List.of()));
        assertKeeps("first", List.of(Reasons.NETWORK_POLICY_STALE));
        publish(body("third"));
        assertKeeps("third", List.of());
    }

    @Test
    void shouldKeepTheRulesWhenTheirVersionBecomesVoid() throws Exception {
        SignedDocument older = publish(body("first"));
        Membership first = own.orElseThrow();
        Membership second = secondAdministrator();
        first.mergeDocuments(List.of(second.administration().publishPolicy(body("second"), 50)));
        follow();
        assertState("second", List.of());

        Member author = first.roster().holderOf(new PeerName(2)).orElseThrow();
        first.administration().revokeAfter(author, author.certificate());
        first.mergeDocuments(List.of(older));
        follow();
        assertKeeps("second", INVALID);
        publish(body("third"));
        assertKeeps("third", List.of());
    }

    @Test
    void shouldRestoreTheVersionWhenTheMembershipHasLostIt() throws Exception {
        SignedDocument older = publish(body("first"));
        SignedDocument newer = publish(body("second"));
        Membership before = own.orElseThrow();
        own = Optional.of(membership(before.identity(), before.roster().records()));
        own.get().mergeDocuments(List.of(older));
        restart();
        assertState("second", List.of());
        assertEquals(Optional.of(newer), own.get().policy());
    }

    @Test
    void shouldKeepTheRulesAndGroupsWhenTheHostChangesItsNetwork() throws Exception {
        publish(body("first"));
        publish(body("second"));
        own = Optional.empty();
        groups = Set.of();
        restart();
        assertState("second", INVALID);
        found();
        follow();
        assertKeeps("second", INVALID);
        assertEquals(Optional.of(Set.of("data")), source.hostGroups());
        publish(body("other"));
        assertKeeps("other", List.of());
        assertEquals(Optional.of(Set.of()), source.hostGroups());
    }

    @Test
    void shouldUseOnlyTheMembershipsVersionWhenTheFileIsDamaged() throws Exception {
        publish(body("first"));
        byte[] intact = Files.readAllBytes(file.path());
        for (int round = 0; round < 200; round++) {
            byte[] damaged =
                    Arrays.copyOf(
                            intact,
                            round % 2 == 0 ? intact.length : 1 + random.nextInt(intact.length));
            damaged[random.nextInt(damaged.length)] ^= (byte) (1 + random.nextInt(255));
            Files.write(file.path(), damaged);
            assertEquals(Optional.empty(), file.read());
        }
        assertKeeps("first", List.of());
        assertArrayEquals(intact, Files.readAllBytes(file.path()));

        Files.write(file.path(), new byte[0]);
        own = Optional.empty();
        restart();
        assertFalse(source.isReady());
    }

    @Test
    void shouldEnforceAndDropTheOutdatedFileWhenItCannotBeWritten() throws Exception {
        publish(body("first"));
        Path obstacle = Files.createDirectories(Path.of(file.path() + ".new/x"));
        assertThrows(IOException.class, () -> publish(body("second")));
        assertState("second", List.of());
        assertFalse(Files.exists(file.path()));
        Files.delete(obstacle);
        source.follow();
        assertEquals(2, file.read().orElseThrow().document().version());
    }
}
