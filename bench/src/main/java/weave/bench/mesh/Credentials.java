package weave.bench.mesh;

import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import weave.bench.lab.BenchException;
import weave.gossip.crypto.Keyring;
import weave.gossip.membership.Administration;
import weave.gossip.membership.Credential;
import weave.gossip.membership.FieldReader;
import weave.gossip.membership.HostIdentity;
import weave.gossip.membership.LogRecord;
import weave.gossip.membership.Membership;
import weave.gossip.membership.MembershipException;
import weave.gossip.membership.SigningKey;
import weave.gossip.mesh.MeshRouter;

/** What the peers of a simulated mesh authenticate with. */
interface Credentials {
    Credentials NONE = (_, _) -> {};

    /**
     * Does what a daemon does at its start.
     *
     * @param number the peer's, from 1
     */
    void load(int number, MeshRouter router);

    static Credentials password() {
        byte[] password = HexFormat.of().parseHex("5a".repeat(32));
        return (_, router) -> router.useKeyring(Keyring.of(password));
    }

    /**
     * The first peer has admitted each other one with a single-use token. All have the whole log,
     * and parse and verify their own copy of it.
     */
    static Credentials members(int count) {
        Random random = new Random(count);
        InstantSource clock = InstantSource.system();
        HostIdentity founder =
                HostIdentity.found(MeshPeer.nameOf(1), "host1", clock.instant(), random);
        List<byte[]> identities = new ArrayList<>(List.of(founder.encode()));
        Membership network = restore(identities.getFirst(), new byte[0]);
        Administration issuer = network.administration();
        Administration.TokenTerms terms =
                new Administration.TokenTerms(Duration.ofHours(1), false, false, List.of("host1"));
        try {
            for (int n = 2; n <= count; n++) {
                SigningKey key = SigningKey.generate(random);
                long token = issuer.invite(terms, random).id();
                Credential own =
                        issuer.admit(token, key.publicKey(), MeshPeer.nameOf(n), "host" + n);
                identities.add(HostIdentity.of(key, founder.founding(), own).encode());
            }
        } catch (MembershipException e) {
            throw new BenchException("cannot admit a member: " + e.getMessage());
        }
        byte[] log = LogRecord.encodeAll(network.roster().records());
        return (number, router) ->
                router.membership().use(restore(identities.get(number - 1), log));
    }

    private static Membership restore(byte[] identity, byte[] log) {
        try {
            return new Membership(
                    HostIdentity.decode(identity),
                    LogRecord.readAll(new FieldReader(log)),
                    _ -> CompletableFuture.completedFuture(null),
                    InstantSource.system());
        } catch (MembershipException e) {
            throw new BenchException("cannot start a member: " + e.getMessage());
        }
    }
}
