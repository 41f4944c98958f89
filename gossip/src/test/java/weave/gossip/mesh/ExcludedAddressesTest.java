package weave.gossip.mesh;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import weave.gossip.ipam.Allocator;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.Claims;
import weave.gossip.ipam.HostInventory;
import weave.gossip.ipam.IpamInit;
import weave.gossip.testkit.InMemoryNetwork;
import weave.gossip.testkit.VirtualLoop;
import weave.testkit.Seed;

/** An address that several hosts reserve for a gateway goes to no container. */
class ExcludedAddressesTest {
    private static final Cidr RANGE = Cidr.parse("10.32.0.0/24");

    /** A subnet for two containers, within the ranges of the first host. */
    private static final Cidr SUBNET = Cidr.parse("10.32.0.8/30");

    private static final Cidr GATEWAY = Cidr.parse("10.32.0.9/30");
    private static final Cidr ELSEWHERE = Cidr.parse("10.32.0.128/25");

    private final Random random = new Random(Seed.next(ExcludedAddressesTest.class));
    private final VirtualLoop loop = new VirtualLoop();
    private final InMemoryNetwork network = new InMemoryNetwork(loop, random);
    private final List<SimulatedHost> hosts = new ArrayList<>();

    @BeforeEach
    void start() {
        IpamInit init = IpamInit.parse("consensus");
        for (int number = 1; number <= 3; number++) {
            IpamHost daemon = new IpamHost(number, loop, network, random, RANGE, init, true);
            hosts.add(new SimulatedHost(daemon, _ -> {}));
        }
        hosts.forEach(host -> host.start(hosts));
        loop.runSeconds(5);
        assertEquals("", refusal(hosts.getFirst().attach("first")));
    }

    @RepeatedTest(10)
    void shouldStayExcludedUntilTheLastHostReleasesItWhenAllExcludeItAtOnce() {
        hosts.stream().map(this::exclude).toList().forEach(one -> assertEquals("", refusal(one)));
        List<SimulatedHost> left = new ArrayList<>(hosts);
        while (!left.isEmpty()) {
            for (SimulatedHost host : hosts) {
                assertEquals(List.of(), host.allocator().problems());
                assertTrue(refusal(host.attach("fixed", GATEWAY)).contains("is reserved by"));
                assertFalse(isAllocatedBy(host));
            }
            release(left.remove(random.nextInt(left.size())));
            restart(hosts.get(random.nextInt(hosts.size())));
        }
        assertTrue(isAllocatedBy(hosts.getLast()));
    }

    @Test
    void shouldSucceedWhenTheOwnersGrantCrossesTheRequest() {
        for (int last = 16; last < 64; last++) {
            Cidr address = Cidr.parse("10.32.0." + last + "/24");
            Allocator asker = hosts.get(1 + last % 2).allocator();
            assertEquals("", refusal(asker.claim(Claims.EXCLUDED, address, false, true)));
        }
    }

    @Test
    void shouldNeverGoToAContainerAndANetworkWhenHostsRaceForIt() {
        for (int round = Seed.rounds(300); round > 0; round--) {
            List<SimulatedHost> order = new ArrayList<>(hosts);
            Collections.shuffle(order, random);
            // Each host then delays the next broadcast of its addresses.
            order.forEach(host -> host.allocator().allocate("other", ELSEWHERE, true));
            loop.runSeconds(0.05);
            boolean hasRival = random.nextBoolean();
            List<CompletableFuture<Void>> answers = new ArrayList<>();
            int rival = hasRival ? random.nextInt(order.size()) : -1;
            for (int i = 0; i < order.size(); i++) {
                SimulatedHost host = order.get(i);
                answers.add(i == rival ? host.attach("web", GATEWAY) : exclude(host));
                loop.runSeconds(random.nextDouble() * random.nextDouble() / 20);
            }
            List<String> refusals = answers.stream().map(this::refusal).toList();
            boolean isAttached = hasRival && refusals.get(rival).isEmpty();
            long granted = refusals.stream().filter(String::isEmpty).count();
            assertTrue(isAttached ? granted == 1 : hasRival || granted == 3, refusals::toString);
            for (SimulatedHost host : order) {
                List.of("web", "other").forEach(host::detach);
                refusal(host.allocator().release(Claims.EXCLUDED, GATEWAY.number()));
            }
        }
    }

    @Test
    void shouldStayExcludedWhenTheOnlyHostThatExcludesItIsDownAndTheOthersRestart() {
        assertEquals("", refusal(exclude(hosts.get(1))));
        assertEquals("", refusal(exclude(hosts.get(0))));
        hosts.get(1).kill();
        loop.runSeconds(60);
        release(hosts.get(0));
        hosts.get(2).kill();
        restart(hosts.get(0));
        assertFalse(isAllocatedBy(hosts.get(0)));
    }

    @Test
    void shouldStayExcludedWhenTheOwnerIsAnOlderRouterAndTheFirstExcluderReleasesIt() {
        hosts.getFirst().daemon.publishesUsage = false;
        restart(hosts.getFirst());
        assertEquals("", refusal(exclude(hosts.get(1))));
        assertEquals("", refusal(exclude(hosts.get(2))));
        release(hosts.get(2));
        assertFalse(isAllocatedBy(hosts.getFirst()));
    }

    @Test
    void shouldRefuseAndExcludeNothingWhenAContainerHasTheAddress() {
        CompletableFuture<Void> attached = hosts.getFirst().attach("web", GATEWAY);
        // Before any other host has heard of the container.
        assertFalse(refusal(exclude(hosts.get(1))).isEmpty());
        assertEquals("", refusal(attached));
        assertTrue(refusal(exclude(hosts.get(0))).contains("owned by web"));
        assertTrue(refusal(exclude(hosts.get(2))).contains("in use on"));
        hosts.forEach(host -> assertFalse(host.allocator().all().containsKey(Claims.EXCLUDED)));
    }

    @Test
    void shouldLetOneBridgeHaveItWhenItsHostExcludesItToo() {
        assertEquals("", refusal(exclude(hosts.get(1))));
        assertEquals("", refusal(exclude(hosts.get(0))));
        assertEquals("", refusal(hosts.get(1).attach(HostInventory.HOST, GATEWAY)));
        assertEquals("", refusal(exclude(hosts.get(2))));
        assertFalse(refusal(hosts.get(2).attach(HostInventory.HOST, GATEWAY)).isEmpty());
        hosts.forEach(host -> assertEquals(List.of(), host.allocator().problems()));
    }

    @Test
    void shouldReportADuplicateWhenItWasExcludedWhileItsUserWasUnknown() {
        hosts.get(1).kill();
        assertEquals("", refusal(hosts.get(0).attach("web", GATEWAY)));
        hosts.get(0).kill();
        hosts.get(2).kill();
        restart(hosts.get(1));
        assertEquals("", refusal(exclude(hosts.get(1))));
        restart(hosts.get(0));
        String message = hosts.get(0).problems("DuplicateAddress").getFirst().message();
        assertTrue(message.contains("a Docker network on"), message);
    }

    private CompletableFuture<Void> exclude(SimulatedHost host) {
        return host.allocator().claim(Claims.EXCLUDED, GATEWAY, false, true);
    }

    private void release(SimulatedHost host) {
        assertEquals("", refusal(host.allocator().release(Claims.EXCLUDED, GATEWAY.number())));
    }

    private void restart(SimulatedHost host) {
        host.kill();
        host.start(hosts);
        loop.runSeconds(20);
    }

    /** Whether a host that asks for both addresses of the subnet gets the gateway. */
    private boolean isAllocatedBy(SimulatedHost host) {
        List<String> idents = List.of("a", "b");
        List<CompletableFuture<Cidr>> answers =
                idents.stream().map(id -> host.allocator().allocate(id, SUBNET, true)).toList();
        loop.runSeconds(30);
        List<Cidr> given = answers.stream().map(answer -> answer.getNow(SUBNET)).toList();
        assertTrue(given.contains(Cidr.parse("10.32.0.10/30")), given::toString);
        idents.forEach(host.allocator()::containerDestroyed);
        loop.runSeconds(1);
        return given.contains(GATEWAY);
    }

    /** Waits for an operation; empty if it succeeds. */
    private String refusal(CompletableFuture<?> answer) {
        assertTrue(loop.runUntil(60, answer::isDone));
        loop.runSeconds(1);
        return answer.isCompletedExceptionally() ? answer.exceptionNow().getMessage() : "";
    }
}
