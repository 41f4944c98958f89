package weave.gossip.mesh;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.HostInventory;
import weave.gossip.ipam.IpamInit;
import weave.gossip.ipam.PeerStanding;
import weave.gossip.testkit.InMemoryNetwork;
import weave.gossip.testkit.VirtualLoop;

/**
 * A random history of operations and faults on hosts with default settings, over an in-memory mesh.
 * The checker knows only the hosts' interfaces. It tolerates a duplicate only after one of the
 * guarantee's limits was reached, and only between hosts that were not in contact.
 */
final class IpamHistory {
    private static final int HOSTS = 4;
    private static final int CLONE = 9;
    private static final int CONTAINERS_MAX = 12;
    private static final int PENDING_MAX = 3;
    private static final int STEPS_SHOWN = 60;
    private static final double REPORT_SECONDS = 10;
    private static final double CONTACT_SECONDS = 3;
    private static final double HEAL_SECONDS = 120;
    private static final Cidr RANGE = Cidr.parse("10.32.0.0/25");
    private static final Cidr WIDER = Cidr.parse("10.32.0.0/24");

    private final long seed;
    private final Random random;
    private final VirtualLoop loop = new VirtualLoop();
    private final InMemoryNetwork network;
    private final List<SimulatedHost> hosts = new ArrayList<>();
    private final Map<SimulatedHost, Map<String, byte[]>> backups = new HashMap<>();
    private final Set<SimulatedHost> removed = new HashSet<>();
    private final Deque<String> steps = new ArrayDeque<>();
    private final List<String> violations = new ArrayList<>();
    private final Map<String, Integer> counts = new TreeMap<>();
    private boolean isPartitioned;
    private boolean isPastLimit;

    /** Since when every host has run and reached all others; negative while that is not so. */
    private long wholeSinceNanos = -1;

    private int nextIdent;

    IpamHistory(long seed) {
        this.seed = seed;
        this.random = new Random(seed);
        this.network = new InMemoryNetwork(loop, random);
        IpamInit init = IpamInit.parse("consensus");
        for (int number = 1; number <= HOSTS; number++) {
            IpamHost daemon = new IpamHost(number, loop, network, random, RANGE, init, true);
            hosts.add(new SimulatedHost(daemon, cidr -> check(daemon.number, cidr)));
        }
    }

    /** Returns how often each kind of step and of outcome has occurred. */
    Map<String, Integer> run(int operations) {
        try {
            recover();
            for (int i = 0; i < operations; i++) {
                step(hosts.get(random.nextInt(HOSTS)));
                loop.runSeconds(random.nextInt(50) == 0 ? 12 : random.nextDouble() * 0.3);
                noteContact();
                assertEquals(List.of(), violations);
            }
            recover();
            return counts;
        } catch (AssertionError | RuntimeException e) {
            String history = String.join("\n", steps);
            throw new AssertionError("-Dtest.seed=" + seed + ": " + e + "\n" + history, e);
        }
    }

    private void step(SimulatedHost host) {
        int what = random.nextInt(1_000);
        if (what < 75) {
            fault(host, what);
        } else if (!host.daemon.isUp()) {
            if (what < 250) {
                start(host);
            } else if (what < 300) {
                detach(host);
            }
        } else if (what < 480) {
            attach(host);
        } else if (what < 530) {
            claim(host);
        } else if (what < 560) {
            expose(host);
        } else if (what < 620) {
            restartContainer(host);
        } else {
            detach(host);
        }
    }

    private void fault(SimulatedHost host, int what) {
        switch (what / 5) {
            case 0 -> take("kill", host, host::kill);
            case 1 -> take("power off", host, host::powerOff);
            case 2 -> take("delete state", host, host::deleteState);
            case 3 -> take("damage state", host, () -> damage(host));
            case 4 -> take("back up", host, () -> backups.put(host, Map.copyOf(host.daemon.disk)));
            case 5 -> take("roll back", host, () -> rollBack(host));
            case 6, 7 -> take("partition", host, this::partition);
            case 8, 9 -> take("heal", host, this::heal);
            case 10 -> removePeer(host, hosts.get(random.nextInt(HOSTS)));
            case 11 -> take("change range", host, () -> changeRange(host));
            case 12 -> take("toggle disk", host, () -> toggleDisk(host));
            case 13 -> cloneHost(host);
            default -> take("recover", host, this::recover);
        }
    }

    private void take(String kind, SimulatedHost host, Runnable work) {
        counts.merge(kind, 1, Integer::sum);
        steps.add(
                "%.2f s: %s on host%d".formatted(loop.nanoTime() / 1e9, kind, host.daemon.number));
        if (steps.size() > STEPS_SHOWN) {
            steps.removeFirst();
        }
        work.run();
        noteContact();
    }

    private void attach(SimulatedHost host) {
        if (host.pendingCount() >= PENDING_MAX) {
            host.cancelPending();
        }
        if (host.interfaces.size() < CONTAINERS_MAX) {
            take("attach", host, () -> host.attach("c" + nextIdent++));
        }
    }

    private void claim(SimulatedHost host) {
        Cidr cidr = new Cidr(RANGE.start() + 1 + random.nextInt(126), RANGE.prefixLength());
        if (host.interfaces.size() < CONTAINERS_MAX) {
            take("claim", host, () -> host.attach("c" + nextIdent++, cidr));
        }
    }

    /** After a reboot this restores the saved address, unless another host has it by then. */
    private void expose(SimulatedHost host) {
        if (!host.interfaces.containsKey(HostInventory.HOST)
                && !host.isPending(HostInventory.HOST)) {
            take("expose", host, () -> host.attach(HostInventory.HOST));
        }
    }

    private void restartContainer(SimulatedHost host) {
        List<String> idents = host.allocator().containers().stream().sorted().toList();
        if (!idents.isEmpty()) {
            String ident = idents.get(random.nextInt(idents.size()));
            if (host.interfaces.containsKey(ident)) {
                take("stop container", host, () -> host.stopContainer(ident));
            } else if (!host.isPending(ident)) {
                take("start container", host, () -> host.attach(ident));
            }
        }
    }

    private void detach(SimulatedHost host) {
        List<String> idents = List.copyOf(host.interfaces.keySet());
        if (!idents.isEmpty()) {
            take("detach", host, () -> host.detach(idents.get(random.nextInt(idents.size()))));
        }
    }

    private void start(SimulatedHost host) {
        take("start", host, () -> host.start(hosts));
        long ringless = hosts.stream().filter(one -> !hasRing(one)).count();
        // A majority without rings, and without traces of them, seeds a network of its own.
        isPastLimit |= ringless > HOSTS / 2;
        if (removed.remove(host)) {
            checkWithEverybody();
        }
    }

    private static boolean hasRing(SimulatedHost host) {
        return host.daemon.isUp() && !host.allocator().status().entries().isEmpty();
    }

    /** A stale state file is safe only if its host reaches all others at the start. */
    private void checkWithEverybody() {
        isPastLimit |= !isUndisturbed();
        loop.runSeconds(CONTACT_SECONDS);
    }

    private void damage(SimulatedHost host) {
        host.deleteState();
        host.daemon.disk.put("ipam-ring", new byte[] {1, 2, 3});
    }

    private void rollBack(SimulatedHost host) {
        host.restoreState(backups.getOrDefault(host, Map.of()));
        start(host);
        checkWithEverybody();
    }

    private void removePeer(SimulatedHost host, SimulatedHost other) {
        String name = other.daemon.name().toString();
        if (host.daemon.isUp() && host.allocator().standing(name) == PeerStanding.ABSENT) {
            boolean areOthersThere =
                    !isPartitioned && hosts.stream().allMatch(h -> h == other || reaches(host, h));
            isPastLimit |= other.daemon.isUp() || !other.interfaces.isEmpty() || !areOthersThere;
            // A second takeover, or one by a host whose ring is not confirmed, may be stale too.
            isPastLimit |= !removed.add(other) || host.allocator().isChecking();
            take("rmpeer host" + other.daemon.number, host, () -> host.allocator().takeOver(name));
        }
    }

    /** Runs a second host with the same name for a while, with or without a copy of the state. */
    private void cloneHost(SimulatedHost twin) {
        if (!isWhole()) {
            return;
        }
        IpamInit init = IpamInit.parse("consensus");
        IpamHost daemon = new IpamHost(CLONE, loop, network, random, RANGE, init, true);
        daemon.nameNumber = twin.daemon.number;
        SimulatedHost clone = new SimulatedHost(daemon, _ -> {});
        clone.restoreState(random.nextBoolean() ? twin.daemon.disk : Map.of());
        take("clone", twin, () -> clone.start(hosts));
        CompletableFuture<Cidr> answer = clone.attach("c" + nextIdent++);
        loop.runSeconds(REPORT_SECONDS + 2);
        assertTrue(answer.isCompletedExceptionally(), "the clone was not refused");
        assertTrue(isWhole() && twin.daemon.peer().router.identity().yieldedTo().isEmpty());
        clone.kill();
    }

    private void changeRange(SimulatedHost host) {
        if (random.nextInt(4) == 0) {
            hosts.forEach(this::drain);
            loop.runSeconds(1);
        }
        host.kill();
        host.daemon.universe = host.daemon.universe.equals(RANGE) ? WIDER : RANGE;
        start(host);
    }

    private void drain(SimulatedHost host) {
        host.cancelPending();
        List.copyOf(host.interfaces.keySet()).forEach(host::detach);
        // A cancelled request may have been granted: its container has an address on no interface.
        if (host.daemon.isUp()) {
            host.allocator().containers().stream().sorted().toList().forEach(host::detach);
        }
    }

    private void toggleDisk(SimulatedHost host) {
        host.daemon.diskFailure = host.daemon.diskFailure == null ? "disk full" : null;
    }

    private void partition() {
        Set<SimulatedHost> side = new HashSet<>();
        hosts.stream().filter(_ -> random.nextBoolean()).forEach(side::add);
        heal();
        forEachPair((one, other) -> {
            if (side.contains(one) != side.contains(other)) {
                isPartitioned = true;
                network.cut(
                        TestPeer.hostOf(one.daemon.number), TestPeer.hostOf(other.daemon.number));
            }
        });
    }

    /** The hosts find each other again at their next attempts. */
    private void heal() {
        isPartitioned = false;
        forEachPair((one, other) ->
                network.mend(
                        TestPeer.hostOf(one.daemon.number), TestPeer.hostOf(other.daemon.number)));
    }

    private void forEachPair(BiConsumer<SimulatedHost, SimulatedHost> work) {
        hosts.forEach(one -> hosts.forEach(other -> work.accept(one, other)));
    }

    private boolean isUndisturbed() {
        return !isPartitioned && hosts.stream().allMatch(host -> host.daemon.isUp());
    }

    private static boolean reaches(SimulatedHost one, SimulatedHost other) {
        return one.daemon.peer().router.peers().find(other.daemon.name()).isPresent();
    }

    private boolean isWhole() {
        return isUndisturbed()
                && hosts.stream().allMatch(h -> h.daemon.peer().router.peers().count() == HOSTS);
    }

    private void noteContact() {
        if (!isWhole()) {
            wholeSinceNanos = -1;
        } else if (wholeSinceNanos < 0) {
            wholeSinceNanos = loop.nanoTime();
        }
    }

    private void check(int number, Cidr cidr) {
        counts.merge("configured", 1, Integer::sum);
        boolean isInContact =
                wholeSinceNanos >= 0 && loop.nanoTime() - wholeSinceNanos > CONTACT_SECONDS * 1e9;
        for (SimulatedHost holder : holders().getOrDefault(cidr.number(), List.of())) {
            if (isPastLimit && !isInContact && holder.daemon.number != number) {
                counts.merge("unavoidable duplicate", 1, Integer::sum);
            } else {
                violations.add(
                        "host%d got %s, which host%d has"
                                .formatted(number, cidr, holder.daemon.number));
            }
        }
    }

    private Map<Long, List<SimulatedHost>> holders() {
        Map<Long, List<SimulatedHost>> holders = new TreeMap<>();
        for (SimulatedHost host : hosts) {
            for (Cidr cidr : host.interfaces.values()) {
                holders.computeIfAbsent(cidr.number(), _ -> new ArrayList<>()).add(host);
            }
        }
        return holders;
    }

    /** Does what the findings tell an operator to do; then every host must allocate again. */
    private void recover() {
        heal();
        for (SimulatedHost host : hosts) {
            host.daemon.diskFailure = null;
            host.cancelPending();
        }
        hosts.stream().filter(host -> !host.daemon.isUp()).forEach(this::start);
        forEachPair((one, other) -> {
            if (one != other) {
                one.daemon.peer().connect(other.daemon.peer());
            }
        });
        assertTrue(loop.runUntil(HEAL_SECONDS, 0.1, this::isWhole), "not connected");
        noteContact();
        loop.runSeconds(REPORT_SECONDS);
        holders().forEach(this::removeDuplicate);
        restoreRange();
        for (int round = 0; round < 3 && !allocateEverywhere(); round++) {
            repair();
        }
        assertTrue(allocateEverywhere(), this::describeWaits);
        // Periodic gossip brings up the conflicts that no allocation has met.
        loop.runSeconds(35);
        if (hasConflict()) {
            repair();
        }
        assertEquals(List.of(), violations);
        isPastLimit = false;
        removed.clear();
    }

    private void removeDuplicate(long address, List<SimulatedHost> holders) {
        if (holders.size() < 2) {
            return;
        }
        String text = new Cidr(address, Integer.SIZE).addressText();
        for (SimulatedHost holder : holders) {
            assertTrue(
                    holder.problems("DuplicateAddress").stream()
                            .anyMatch(p -> p.subject().equals(text)),
                    () -> text + " is not reported on host" + holder.daemon.number);
        }
        for (SimulatedHost holder : holders.subList(1, holders.size())) {
            Map.copyOf(holder.interfaces)
                    .forEach((ident, cidr) -> {
                        if (cidr.number() == address) {
                            holder.detach(ident);
                        }
                    });
        }
    }

    private void restoreRange() {
        if (hosts.stream().anyMatch(host -> !host.allocator().range().equals(RANGE))) {
            counts.merge("range accepted", 1, Integer::sum);
            hosts.forEach(this::drain);
            loop.runSeconds(1);
        }
        for (SimulatedHost host : hosts) {
            if (!host.daemon.universe.equals(RANGE) || !host.allocator().range().equals(RANGE)) {
                host.kill();
                host.daemon.universe = RANGE;
                take("start", host, () -> host.start(hosts));
                loop.runSeconds(CONTACT_SECONDS);
            }
        }
    }

    private boolean hasConflict() {
        return hosts.stream().anyMatch(host -> !host.problems("RingConflict").isEmpty());
    }

    private void repair() {
        assertTrue(hasConflict(), this::describeWaits);
        SimulatedHost host =
                hosts.stream()
                        .filter(h -> !h.problems("RingConflict").isEmpty())
                        .findFirst()
                        .orElseThrow();
        take("repair", host, () -> host.allocator().repair(false));
        loop.runSeconds(REPORT_SECONDS);
    }

    private boolean allocateEverywhere() {
        hosts.forEach(SimulatedHost::cancelPending);
        String ident = "probe" + nextIdent++;
        List<CompletableFuture<Cidr>> answers = hosts.stream().map(h -> h.attach(ident)).toList();
        boolean areDone =
                loop.runUntil(40, 0.1, () -> answers.stream().allMatch(CompletableFuture::isDone));
        hosts.stream().filter(h -> h.interfaces.containsKey(ident)).forEach(h -> h.detach(ident));
        return areDone && answers.stream().noneMatch(CompletableFuture::isCompletedExceptionally);
    }

    private String describeWaits() {
        return "allocation has not resumed: "
                + hosts.stream()
                        .map(h -> "\n" + h.allocator().status() + " " + h.allocator().problems())
                        .toList();
    }
}
