package weave.gossip.mesh;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import weave.gossip.membership.JoinToken;
import weave.gossip.membership.MembershipException;
import weave.gossip.testkit.InMemoryNetwork;
import weave.gossip.testkit.VirtualLoop;
import weave.testkit.Seed;

/** Members find each other after a restart, although their only direct peer is off. */
class RememberedMembersTest {
    private final Random random = new Random(Seed.next(RememberedMembersTest.class));
    private final VirtualLoop loop = new VirtualLoop();
    private final InMemoryNetwork network = new InMemoryNetwork(loop, random);
    private final Map<TestMember, byte[]> disks = new HashMap<>();
    private int writes;

    @Test
    void shouldConnectWhenAllRestartWhileTheIssuerIsOff() throws MembershipException {
        List<TestMember> mesh = members(12);
        List<TestMember> others = mesh.subList(1, mesh.size());

        mesh.forEach(TestMember::stop);
        loop.runSeconds(600);
        others.forEach(this::restart);

        assertTrue(loop.runUntil(30, () -> areConnected(others)));
    }

    @Test
    void shouldNeitherWriteNorComplainNorCountWhenAMemberHasGone() throws MembershipException {
        List<TestMember> mesh = members(3);
        TestMember survivor = mesh.get(1);
        mesh.getFirst().stop();
        survivor.stop();
        restart(survivor);
        loop.runSeconds(30);
        int before = writes;

        mesh.getLast().stop();
        // A host with a password now has the address.
        TestPeer.start(loop, network, 3, 33, random.nextLong(), it -> it.password(new byte[] {1}));
        loop.runSeconds(3600);

        assertEquals(before, writes);
        assertEquals(List.of(), survivor.peer.status().connections());
        assertEquals(List.of(), survivor.peer.status().troubles());
        assertEquals(0, survivor.peer.router.expectedPeerCount());
    }

    @Test
    void shouldForgetAMemberWhenItIsRevoked() throws MembershipException {
        List<TestMember> mesh = members(3);
        String name = mesh.getLast().peer.name.toString();
        assertTrue(disk(mesh.get(1)).contains(name));

        mesh.getFirst().admin().revoke(mesh.getFirst().entryOf(mesh.getLast()));
        loop.runSeconds(10);

        assertFalse(disk(mesh.get(1)).contains(name));
    }

    private String disk(TestMember host) {
        return new String(disks.get(host), StandardCharsets.UTF_8);
    }

    private List<TestMember> members(int count) throws MembershipException {
        List<TestMember> mesh = new ArrayList<>();
        while (mesh.size() < count) {
            mesh.add(new TestMember(loop, network, random, mesh.size() + 1));
            remember(mesh.getLast());
        }
        JoinToken token = mesh.getFirst().found().invite(true, false);
        mesh.stream().skip(1).forEach(host -> host.join(token));
        assertTrue(loop.runUntil(60, () -> areConnected(mesh)));
        loop.runSeconds(5);
        return mesh;
    }

    private void restart(TestMember host) {
        host.start();
        remember(host);
    }

    private void remember(TestMember host) {
        host.peer.router.rememberMembers(
                disks.getOrDefault(host, "damaged\n".getBytes(StandardCharsets.UTF_8)),
                bytes -> {
                    disks.put(host, bytes);
                    writes++;
                });
    }

    private static boolean areConnected(List<TestMember> hosts) {
        return hosts.stream().allMatch(it -> it.peer.establishedCount() == hosts.size() - 1);
    }
}
