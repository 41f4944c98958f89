package weave.gossip.mesh;

import java.security.SecureRandom;
import java.util.List;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import weave.core.overlay.Overlay;
import weave.gossip.crypto.Keyring;
import weave.gossip.topology.Peers;

/**
 * The parts of a mesh that its connections need.
 *
 * @param keyring the current passwords
 * @param secrets the source of randomness for keys
 * @param random the source for everything else
 */
record MeshParts(
        MeshConfig config,
        MeshTimes times,
        ControlLoop loop,
        List<Overlay> overlays,
        Peers peers,
        LocalPeer localPeer,
        Gossiper gossiper,
        ConnectionMaker connectionMaker,
        NameClaim claim,
        IdentityChannel identity,
        Handovers handovers,
        Supplier<Keyring> keyring,
        MemberConnections members,
        SecureRandom secrets,
        RandomGenerator random) {}
