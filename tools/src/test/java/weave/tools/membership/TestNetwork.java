package weave.tools.membership;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import weave.core.peer.PeerName;
import weave.gossip.membership.Administration;
import weave.gossip.membership.HostIdentity;
import weave.gossip.membership.Member;
import weave.gossip.membership.MemberKey;
import weave.gossip.membership.Membership;
import weave.gossip.membership.MembershipException;
import weave.gossip.membership.Roster;
import weave.gossip.membership.SigningKey;

/** A founder and its log, without a mesh. */
final class TestNetwork {
    static final InstantSource CLOCK = InstantSource.fixed(Instant.parse("2030-01-01T00:00:00Z"));
    static final PeerName FOUNDER = PeerName.parse("02:00:00:00:00:01");

    final HostIdentity identity;
    final Membership founder;
    private final Random random;

    TestNetwork(long seed) throws MembershipException {
        random = new Random(seed);
        identity = HostIdentity.found(FOUNDER, "founder", CLOCK.instant(), random);
        founder =
                new Membership(
                        identity, List.of(), _ -> CompletableFuture.completedFuture(null), CLOCK);
    }

    Member admit(String nickName) throws MembershipException {
        var terms = new Administration.TokenTerms(Duration.ofHours(1), false, false, List.of("a"));
        long token = founder.administration().invite(terms, random).id();
        MemberKey key = SigningKey.generate(random).publicKey();
        PeerName name = new PeerName(FOUNDER.value() + roster().members().size());
        founder.administration().admit(token, key, name, nickName);
        return roster().member(key).orElseThrow();
    }

    Roster roster() {
        return founder.roster();
    }
}
