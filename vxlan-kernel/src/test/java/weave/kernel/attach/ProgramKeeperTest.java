package weave.kernel.attach;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.testkit.CountingProgram.ACCEPT;
import static weave.testkit.CountingProgram.NEXT;

import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import weave.kernel.attach.ProgramSlot.Role;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.kernel.tc.Filter;
import weave.kernel.tc.Hook;
import weave.linux.LinuxException;
import weave.linux.bpf.Bpf;
import weave.linux.bpf.BpfProgram;
import weave.linux.bpf.Tcx;
import weave.testkit.Await;
import weave.testkit.CountingProgram;
import weave.testkit.InKernelLab;
import weave.testkit.NetworkNamespace;
import weave.testkit.OpenPrograms;
import weave.testkit.Privileged;
import weave.testkit.Seed;

/** Programs at the egress of a loopback device, which count the datagrams that reach them. */
@Privileged
class ProgramKeeperTest {
    private static final ProgramSlot POLICY =
            new ProgramSlot(Role.ENDPOINT, Hook.EGRESS, "weave_policy_t", "weave policy", 6783, 1);
    private static final ProgramSlot DATAPATH =
            new ProgramSlot(Role.TAP, Hook.EGRESS, "weave_t", "weave on test", 6784, 1);

    /** The lowest, one without room for two filters before it, and those of the slots. */
    private static final List<Integer> PRIORITIES = List.of(1, 2, 100, 6783, 6784, 49_152);

    private final NetworkNamespace namespace = NetworkNamespace.create("keeper");
    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final CountingProgram policy = program(POLICY.programName(), NEXT);
    private final CountingProgram datapath = program(DATAPATH.programName(), NEXT);
    private final ProgramKeeper keeper;
    private final ProgramAttacher attacher;
    private final DatagramSocket socket;
    private final Link loopback;
    private long now;

    ProgramKeeperTest() throws Exception {
        keeper = namespace.call(() -> new ProgramKeeper(() -> now));
        attacher = namespace.call(() -> new ProgramAttacher(keeper));
        socket = namespace.call(() -> new DatagramSocket(0, InetAddress.getLoopbackAddress()));
        loopback = link("lo");
        open.push(socket);
    }

    @AfterEach
    void close() throws Exception {
        attacher.close();
        while (!open.isEmpty()) {
            open.pop().close();
        }
        namespace.close();
    }

    private CountingProgram program(String name, int verdict) {
        CountingProgram program = new CountingProgram(name, verdict);
        open.push(program);
        return program;
    }

    private Link link(String name) throws Exception {
        return namespace.call(() -> {
            try (Links links = new Links()) {
                return links.byName(name).orElseThrow();
            }
        });
    }

    private void run(Runnable work) throws Exception {
        namespace.call(() -> {
            work.run();
            return null;
        });
    }

    private void attachBoth() throws Exception {
        run(() -> attacher.attach(loopback, POLICY, policy.program()));
        run(() -> attacher.attach(loopback, DATAPATH, datapath.program()));
    }

    private List<ProgramFault> check() throws Exception {
        return namespace.call(() -> keeper.check(true));
    }

    private void send() throws Exception {
        socket.send(new DatagramPacket(new byte[1], 1, socket.getLocalSocketAddress()));
    }

    /** How often each program runs for one datagram. */
    private List<Long> runs(CountingProgram... programs) throws Exception {
        List<Long> before = Stream.of(programs).map(CountingProgram::frames).toList();
        send();
        return IntStream.range(0, programs.length)
                .mapToObj(i -> programs[i].frames() - before.get(i))
                .toList();
    }

    /** The ids of the programs that a frame meets, in that order. */
    private List<Integer> order() throws Exception {
        return namespace.call(() ->
                Stream.concat(
                                Tcx.programs(loopback.index(), false).stream(),
                                filters().stream().map(Filter::programId))
                        .toList());
    }

    private List<Filter> filters() {
        return attacher.control().filters(loopback, Hook.EGRESS);
    }

    private void precede(CountingProgram agent) throws Exception {
        run(() -> {
            if (Bpf.hasTcx()) {
                Tcx.insert(agent.program(), loopback.index(), false, Optional.empty());
            } else {
                addFilter(agent, 1);
            }
        });
    }

    private void addFilter(CountingProgram agent, int priority) {
        attacher.control().addClsact(loopback);
        attacher.control()
                .setFilter(loopback, Hook.EGRESS, priority, agent.id(), "agent", agent.program());
    }

    private void remove(int id) {
        for (Filter one : filters()) {
            if (one.programId() == id) {
                attacher.control()
                        .removeFilter(
                                loopback, Hook.EGRESS, one.priority(), one.handle(), one.name());
            }
        }
        if (Tcx.programs(loopback.index(), false).contains(id)) {
            try (BpfProgram program = BpfProgram.ofId(id)) {
                Tcx.detach(program, loopback.index(), false);
            }
        }
    }

    @Test
    void shouldRunEachProgramOnceAndInOrderWhenDamagesAreCombined() throws Exception {
        damageAtRandom();
    }

    @Test
    @InKernelLab
    void shouldRunEachProgramOnceAndInOrderWhenTheKernelHasNoTcx() throws Exception {
        assertFalse(Bpf.hasTcx(), "needs a kernel before 6.6");
        damageAtRandom();
    }

    private void damageAtRandom() throws Exception {
        attachBoth();
        Random random = new Random(Seed.next(ProgramKeeperTest.class));
        for (int round = 0; round < 40; round++) {
            now += MoveLimit.REFILL.toNanos();
            CountingProgram agent = program("agent", ACCEPT);
            if (random.nextInt(3) == 0) {
                namespace.run("tc", "qdisc", "del", "dev", "lo", "clsact");
            }
            for (CountingProgram own : List.of(policy, datapath)) {
                if (random.nextInt(3) == 0) {
                    run(() -> remove(own.id()));
                }
            }
            int priority = PRIORITIES.get(random.nextInt(PRIORITIES.size()));
            if (random.nextBoolean()) {
                precede(agent);
            } else {
                run(() -> addFilter(agent, priority));
            }
            boolean isIntact = order().equals(List.of(policy.id(), datapath.id(), agent.id()));

            List<ProgramFault> faults = check();

            String what = "round " + round + ": " + faults;
            assertEquals(List.of(policy.id(), datapath.id(), agent.id()), order(), what);
            assertEquals(List.of(1L, 1L, 1L), runs(policy, datapath, agent), what);
            assertEquals(isIntact, faults.isEmpty(), what);
            assertTrue(faults.stream().allMatch(one -> one.obstacle().isEmpty()), what);
            assertEquals(List.of(), check(), what);
            run(() -> remove(agent.id()));
        }
    }

    @Test
    void shouldPassEachFrameOnceWhenItTakesTheFirstPlaceBack() throws Exception {
        CountingProgram observer = program("observer", NEXT);
        run(() -> Tcx.attach(observer.program(), loopback.index(), false));
        long sent = sendWhileMoving();
        assertEquals(List.of(sent, sent), List.of(policy.frames(), observer.frames()));
    }

    /** The old and the new filter overlap for a moment. */
    @Test
    @InKernelLab
    void shouldMissNoFrameWhenItsFilterTakesTheFirstPlaceBack() throws Exception {
        long sent = sendWhileMoving();
        assertTrue(policy.frames() >= sent, policy.frames() + " of " + sent);
    }

    /** Returns the number of datagrams. */
    private long sendWhileMoving() throws Exception {
        run(() -> attacher.attach(loopback, POLICY, policy.program()));
        AtomicBoolean isDone = new AtomicBoolean();
        Callable<Long> sending =
                () -> {
                    long sent = 0;
                    for (; !isDone.get(); sent++) {
                        send();
                    }
                    return sent;
                };
        FutureTask<Long> sender = new FutureTask<>(sending);
        Thread.ofPlatform().start(sender);
        try {
            Await.until("the first datagram", Duration.ofMinutes(1), () -> policy.frames() > 0);
            for (int i = 0; i < MoveLimit.BURST; i++) {
                precede(program("agent", NEXT));
                assertEquals(Optional.empty(), check().getFirst().obstacle());
                assertEquals(policy.id(), order().getFirst());
            }
        } finally {
            isDone.set(true);
        }
        return sender.get();
    }

    @Test
    void shouldStopMovingForAWhileWhenAnotherProgramKeepsTakingTheFirstPlace() throws Exception {
        run(() -> attacher.attach(loopback, POLICY, policy.program()));
        CountingProgram agent = program("agent", ACCEPT);
        for (int i = 0; i <= MoveLimit.BURST; i++) {
            run(() -> remove(agent.id()));
            precede(agent);
            assertEquals(i == MoveLimit.BURST, check().getFirst().obstacle().isPresent());
        }
        ProgramFault fault = check().getFirst();
        assertEquals(Optional.of("BPF program agent"), fault.other());
        assertEquals(Optional.of("it keeps taking the first place"), fault.obstacle());

        now += MoveLimit.REFILL.toNanos();
        assertEquals(Optional.empty(), check().getFirst().obstacle());
        assertEquals(List.of(1L, 1L), runs(policy, agent));
    }

    @Test
    void shouldLeaveOneProgramWhenAPredecessorDiedDuringAMove() throws Exception {
        precede(program(POLICY.programName(), ACCEPT));
        CountingProgram agent = program("agent", NEXT);
        precede(agent);
        precede(program(POLICY.programName(), ACCEPT));

        run(() -> attacher.attach(loopback, POLICY, policy.program()));

        assertEquals(List.of(policy.id(), agent.id()), order());
    }

    @Test
    void shouldStayBehindAnEndpointProgramWhenAPredecessorHasLeftIt() throws Exception {
        precede(policy);
        CountingProgram agent = program("agent", NEXT);
        precede(agent);
        run(() -> attacher.attach(loopback, DATAPATH, datapath.program()));
        assertEquals(List.of(agent.id(), policy.id(), datapath.id()), order());

        run(() -> attacher.adopt(loopback, POLICY, policy.program()));
        check();

        assertEquals(List.of(policy.id(), datapath.id(), agent.id()), order());
    }

    @Test
    void shouldIgnoreAFilterWhenItIsInAnotherChain() throws Exception {
        attachBoth();
        tc("filter add dev lo egress chain 5 pref 1 u32 match u32 0 0 flowid 1:1");
        assertEquals(List.of(), check());
    }

    @Test
    void shouldHoldNoProgramWhenItsLinkIsGoneOrItsOwnerClosed() throws Exception {
        namespace.ip("link add one type veth peer name two");
        Link port = link("one");
        int id;
        try (CountingProgram own = new CountingProgram(POLICY.programName(), NEXT)) {
            id = own.id();
            run(() -> attacher.attach(port, POLICY, own.program()));
        }
        assertTrue(OpenPrograms.ids().contains(id));
        namespace.ip("link del one");
        assertEquals(List.of(), check());
        assertFalse(OpenPrograms.ids().contains(id));

        run(() -> {
            try (ProgramAttacher other = new ProgramAttacher(keeper)) {
                other.attach(loopback, POLICY, policy.program());
            }
        });
        assertFalse(keeper.hasPrograms());
        assertEquals(List.of(1L), runs(policy));
    }

    @Test
    @InKernelLab
    void shouldNameTheFilterWhenNothingCanPrecedeIt() throws Exception {
        attachBoth();
        tc("filter add dev lo egress pref 1 u32 match u32 0 0 flowid 1:1");
        ProgramFault fault = check().getFirst();
        assertEquals(Optional.of("u32 filter at tc priority 1"), fault.other());
        assertTrue(fault.obstacle().isPresent());

        tc("filter del dev lo egress pref 1");
        tc("filter add dev lo egress pref 2 u32 match u32 0 0 flowid 1:1");
        assertEquals(Optional.empty(), check().getFirst().obstacle());
        assertEquals(List.of(1L, 1L), runs(policy, datapath));
    }

    @Test
    @InKernelLab
    void shouldKeepAnIngressQdiscAndItsFiltersWhenTheyCannotBeConverted() throws Exception {
        tc("qdisc add dev lo ingress");
        tc("filter add dev lo ingress pref 50 u32 match u32 0 0 flowid 1:1");
        ProgramSlot guest =
                new ProgramSlot(
                        Role.ENDPOINT, Hook.INGRESS, POLICY.programName(), "weave policy", 6783, 3);
        run(() -> {
            attacher.attach(loopback, guest, policy.program());
            assertThrows(
                    LinuxException.class,
                    () -> attacher.attach(loopback, POLICY, datapath.program()));
        });
        send();
        socket.receive(new DatagramPacket(new byte[1], 1));
        assertEquals(List.of(1L, 0L), List.of(policy.frames(), datapath.frames()));
        assertTrue(tc("filter show dev lo ingress").contains("pref 50 u32"));
        assertTrue(check().stream().anyMatch(one -> one.obstacle().isPresent()));

        tc("qdisc del dev lo ingress");
        assertTrue(check().stream().allMatch(one -> one.obstacle().isEmpty()));
        assertEquals(List.of(1L), runs(datapath));
    }

    private String tc(String arguments) {
        return namespace.run(("tc " + arguments).split(" ", -1)).orFail();
    }
}
