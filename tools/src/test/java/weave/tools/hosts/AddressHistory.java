package weave.tools.hosts;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import weave.testkit.Await;
import weave.tools.hosts.AddressChecker.Holder;
import weave.tools.hosts.HistoryMesh.Side;

/**
 * Runs steps against real daemons with an IPv6 prefix, and checks for duplicate addresses after
 * each. At most one member is absent at a time. The seed fixes the kinds of step and their hosts;
 * which requests are served before they are cancelled also depends on timing.
 */
final class AddressHistory implements AutoCloseable {
    private static final String OTHER_RANGE = "10.32.0.0/16";

    /** In both ranges. Hosts that allocate here keep granting each other small parts of it. */
    private static final String SHARED_SUBNET = "net:10.32.0.0/26";

    /** A little longer than a daemon waits for absent peers. */
    private static final Duration HOLD = Duration.ofSeconds(12);

    private static final int CONTAINERS_MAX = 5;
    private static final int BACKUPS_MAX = 8;

    private enum Absence {
        NONE,
        PARTITIONED,
        CRASHED,
        POWERED_OFF
    }

    private final long seed;
    private final SplittableRandom seeds;
    private final HistoryMesh mesh;
    private final AddressChecker checker;
    private final HistoryHealing healing;
    private final List<String> steps = new ArrayList<>();
    private final Map<HistoryHost, List<byte[]>> backups = new HashMap<>();
    private SplittableRandom random;
    private String range = HistoryHost.DEFAULT_RANGE;
    private Absence absence = Absence.NONE;
    private HistoryHost absent;
    private boolean mayRemovePeer;

    /** The member of which the spare is a clone in a partition, or {@code null}. */
    private HistoryHost twin;

    /**
     * @param reportWithin the time from contact to the report of a duplicate
     */
    AddressHistory(Lab lab, long seed, Duration reportWithin) {
        this.seed = seed;
        this.seeds = new SplittableRandom(seed);
        this.mesh = new HistoryMesh(lab);
        this.checker = new AddressChecker(mesh.all());
        this.healing = new HistoryHealing(mesh, checker, reportWithin);
    }

    /** Starts all members at once. */
    void begin() {
        checked(
                "START",
                () -> {
                    mesh.members().forEach(member -> mesh.launch(member, member, range));
                    mesh.members().forEach(HistoryHost::awaitApi);
                    settle();
                });
    }

    /** Chooses among the steps that are possible now. */
    HistoryStep choose() {
        List<HistoryStep> lots = new ArrayList<>();
        for (HistoryStep step : HistoryStep.values()) {
            for (int i = 0; isPossible(step) && i < step.weight(); i++) {
                lots.add(step);
            }
        }
        return lots.get(seeds.nextInt(lots.size()));
    }

    void run(HistoryStep step) {
        if (!isPossible(step)) {
            throw new IllegalArgumentException(step + " is not possible after " + steps);
        }
        checked(step.name(), () -> perform(step));
    }

    /** Brings the absent member back, and requires that all allocate. */
    void end() {
        checked("END", absence == Absence.NONE ? this::settle : this::reunite);
    }

    /** The last step, with its number, choices and outcome. */
    String lastStep() {
        return steps.getLast();
    }

    int reportedDuplicates() {
        return healing.reported();
    }

    private void checked(String name, Runnable step) {
        random = seeds.split();
        steps.add(steps.size() + " " + name);
        try {
            step.run();
            checker.check(mesh.unavoidable());
            mesh.runningMembers().forEach(this::detachSurplus);
        } catch (AssertionError | RuntimeException e) {
            String status =
                    mesh.all().stream().map(HistoryHost::status).collect(Collectors.joining());
            throw new AssertionError(
                    "%s\nwith -Dtest.seed=%d in the last of these steps:\n%s\n%s"
                            .formatted(e.getMessage(), seed, String.join("\n", steps), status),
                    e);
        }
    }

    private boolean isPossible(HistoryStep step) {
        return switch (step) {
            case ATTACH, DETACH, EXPOSE, HIDE, RESTART, REBOOT -> true;
            case DELETE_STATE, DAMAGE_STATE, ROLL_BACK_STATE -> true;
            case PARTITION, CRASH, POWER_OFF, SEED_APART, CHANGE_RANGE, CHANGE_RANGE_IN_USE ->
                    absence == Absence.NONE;
            case CLONE, CLONE_WITH_STATE ->
                    absence == Absence.NONE || (absence == Absence.PARTITIONED && twin == null);
            case HEAL, LOSE_STATE_AND_PEERS -> absence == Absence.PARTITIONED;
            case RETURN -> absence == Absence.CRASHED || absence == Absence.POWERED_OFF;
            case RMPEER -> mayRemovePeer;
            case COLLIDE -> mesh.toleratesDuplicates();
        };
    }

    private void perform(HistoryStep step) {
        switch (step) {
            case ATTACH -> attach(choose(mesh.running()));
            case DETACH -> detach(choose(mesh.running()));
            case EXPOSE -> expose(choose(mesh.running()));
            case HIDE -> hide(choose(mesh.running()));
            case RESTART -> restart(choose(mesh.runningMembers()), _ -> {});
            case REBOOT -> restart(choose(mesh.runningMembers()), HistoryHost::powerOff);
            case DELETE_STATE -> loseState(HistoryHost::deleteState);
            case DAMAGE_STATE -> loseState(this::damageState);
            case ROLL_BACK_STATE -> loseState(this::rollBackState);
            case CLONE -> cloneMember(false);
            case CLONE_WITH_STATE -> cloneMember(true);
            case PARTITION -> separate(Absence.PARTITIONED);
            case CRASH -> separate(Absence.CRASHED);
            case POWER_OFF -> separate(Absence.POWERED_OFF);
            case HEAL, RETURN -> reunite();
            case RMPEER -> removePeer();
            case LOSE_STATE_AND_PEERS -> loseStateAndPeers();
            case SEED_APART -> seedApart();
            case COLLIDE -> mesh.running().forEach(this::collide);
            case CHANGE_RANGE_IN_USE -> changeRangeInUse();
            case CHANGE_RANGE -> changeRange();
        }
    }

    private void attach(HistoryHost host) {
        if (random.nextBoolean()) {
            note(host.attach(SHARED_SUBNET, host::isWaiting));
        } else if (absence == Absence.NONE) {
            note(healing.attach(host));
        } else {
            note(host.attach("", host::isWaiting));
        }
        if (random.nextInt(4) == 0) {
            backUp(host);
        }
    }

    private void detach(HistoryHost host) {
        if (!host.containers().isEmpty()) {
            note(host.detach(pick(host.containers()), host::isWaiting));
        }
    }

    private void detachSurplus(HistoryHost host) {
        while (host.containers().size() > CONTAINERS_MAX) {
            host.detach(pick(host.containers()), host::isWaiting);
        }
    }

    private void expose(HistoryHost host) {
        String form = random.nextBoolean() ? "address=" + SHARED_SUBNET : "";
        note(host.post("/expose", form, host::isWaiting));
    }

    private void hide(HistoryHost host) {
        for (Holder holder : checker.holders()) {
            if (holder.host().equals(host) && !holder.isContainer()) {
                note(host.post("/hide", "address=" + holder.address(), host::isWaiting));
            }
        }
    }

    /** Requests an address as soon as the API is up: before the daemon has met its peers. */
    private void restart(HistoryHost host, Consumer<HistoryHost> whileDown) {
        host.host().kill();
        whileDown.accept(host);
        mesh.launch(host, host, range);
        host.awaitApi();
        if (twin != null) {
            mesh.connect(mesh.spare(), mesh.membersBut(twin));
        }
        attach(host);
    }

    private void loseState(Consumer<HistoryHost> loss) {
        mayRemovePeer = false; // the heir might have no ring
        HistoryHost host = choose(mesh.runningMembers());
        restart(host, loss);
        if (absence == Absence.NONE) {
            checker.check(mesh.unavoidable());
            settle();
        }
    }

    private void damageState(HistoryHost host) {
        byte[] state = host.readState();
        int offset = random.nextInt(state.length);
        state[offset] ^= 0x55;
        host.writeState(random.nextBoolean() ? state : Arrays.copyOf(state, offset));
    }

    private void rollBackState(HistoryHost host) {
        host.writeState(pick(backups.get(host)));
        if (absence == Absence.PARTITIONED || absence == Absence.CRASHED) {
            mesh.tolerateDuplicates(absent);
        }
    }

    private void backUp(HistoryHost host) {
        List<byte[]> kept = backups.computeIfAbsent(host, _ -> new ArrayList<>());
        kept.add(host.readState());
        if (kept.size() > BACKUPS_MAX) {
            kept.removeFirst();
        }
    }

    private void loseStateAndPeers() {
        note(absent.toString());
        mesh.tolerateDuplicates(absent);
        absent.host().kill();
        absent.deleteState();
        absent.launch(absent, range, List.of());
        absent.awaitApi();
    }

    private void cloneMember(boolean withState) {
        HistoryHost clone = mesh.spare();
        HistoryHost original = choose(mesh.members());
        if (absence == Absence.NONE) {
            mesh.awaitConnected();
            mesh.move(clone, Side.MAJORITY);
        } else {
            twin = original;
            mayRemovePeer = false; // the name might be connected
            mesh.move(clone, original.equals(absent) ? Side.MAJORITY : Side.APART);
            mesh.tolerateDuplicates(clone);
        }
        if (withState) {
            clone.writeState(original.readState());
        }
        mesh.launch(clone, original, range);
        clone.awaitApi();
        note(clone.attach("", clone::isWaiting));
        if (absence == Absence.NONE) {
            healing.awaitCloneReported(clone);
            note(clone.attach("", clone::isWaiting));
            note(healing.attach(original));
            checker.check(mesh.unavoidable());
            discardSpare();
        }
    }

    private void discardSpare() {
        mesh.spare().reinstall();
        mesh.move(mesh.spare(), Side.APART);
    }

    private void separate(Absence how) {
        settle();
        absent = choose(mesh.members());
        absence = how;
        mayRemovePeer = true;
        if (how == Absence.CRASHED) {
            absent.host().kill();
        } else if (how == Absence.POWERED_OFF) {
            // Its bridge has an address that it will want back.
            expose(absent);
            absent.powerOff();
        }
        mesh.move(absent, Side.MINORITY);
    }

    private void removePeer() {
        mayRemovePeer = false;
        if (absence != Absence.POWERED_OFF) {
            mesh.tolerateDuplicates(absent);
        }
        HistoryHost heir = choose(mesh.membersBut(absent));
        mesh.removePeer(heir, absent);
        note(heir.attach(SHARED_SUBNET, heir::isWaiting));
        note(heir.attach("", heir::isWaiting));
    }

    /** Allocates, and then requests an address that a host on another side has. */
    private void collide(HistoryHost host) {
        note(host.toString());
        note(host.attach("", open -> open.compareTo(HOLD) > 0));
        List<Holder> holders = checker.holders();
        List<Holder> remote = new ArrayList<>(holders);
        for (Holder near : holders) {
            if (mesh.side(near.host()) == mesh.side(host)) {
                remote.removeIf(holder -> holder.address().equals(near.address()));
            }
        }
        if (!remote.isEmpty()) {
            note(host.attach(pick(remote).address() + "/16", host::isWaiting));
        }
    }

    private void reunite() {
        note(absent.toString());
        // An address may be restored to a bridge at any moment until the hosts are connected.
        Predicate<List<Holder>> unavoidable = mesh.unavoidable();
        mesh.move(absent, Side.MAJORITY);
        if (absence != Absence.PARTITIONED) {
            mesh.launch(absent, absent, range);
            absent.awaitApi();
        }
        if (twin != null) {
            mesh.move(mesh.spare(), Side.MAJORITY);
            mesh.connect(mesh.spare(), mesh.membersBut(twin));
            mesh.connect(twin, mesh.membersBut(twin));
            healing.awaitCloneReported(mesh.spare(), twin);
            checker.check(unavoidable);
            discardSpare();
            if (twin.isRefusedAsClone()) {
                // It would rejoin by itself, but only after up to 45 s.
                twin.host().kill();
                mesh.launch(twin, twin, range);
                twin.awaitApi();
            }
            twin = null;
        }
        if (!mesh.toleratesDuplicates()) {
            note(absent.attach("", absent::isWaiting));
        }
        mesh.awaitConnected();
        absence = Absence.NONE;
        mayRemovePeer = false;
        heal(unavoidable);
    }

    private void seedApart() {
        settle();
        HistoryHost spare = mesh.spare();
        mesh.tolerateDuplicates(spare);
        spare.launch(spare, range, List.of());
        spare.awaitApi();
        note(healing.attach(spare));
        collide(spare);
        Predicate<List<Holder>> unavoidable = mesh.unavoidable();
        mesh.move(spare, Side.MAJORITY);
        mesh.connect(spare, mesh.members());
        mesh.members().forEach(member -> spare.host().awaitConnectedTo(member.host()));
        heal(unavoidable);
        note(healing.attach(spare));
        checker.check(mesh.unavoidable());
        healing.repair();
        discardSpare();
        mesh.removePeer(choose(mesh.members()), spare);
    }

    private void heal(Predicate<List<Holder>> unavoidable) {
        checker.check(unavoidable);
        mesh.endTolerance();
        note(checker.duplicates().size() + " duplicate(s) on contact");
        healing.resolveDuplicates(random);
        settle();
    }

    private void settle() {
        mesh.awaitConnected();
        healing.awaitAllocation();
        mesh.members().stream().filter(host -> !backups.containsKey(host)).forEach(this::backUp);
    }

    /** The member's next start has the mesh's range again. */
    private void changeRangeInUse() {
        settle();
        HistoryHost host = choose(mesh.members());
        host.host().kill();
        mesh.launch(host, host, otherRange());
        host.awaitApi();
        note(healing.attach(host));
        checker.check(mesh.unavoidable());
        Await.until(
                host + " reports RangeChangeRefused",
                Host.SOON,
                () -> host.reports("RangeChangeRefused"));
        awaitRange(host);
    }

    private void changeRange() {
        settle();
        range = otherRange();
        note(range);
        for (HistoryHost member : mesh.members()) {
            member.containers().forEach(one -> member.detach(one, HistoryMesh::isOverdue));
            // Containers that vanished keep their addresses for a while.
            for (JsonNode owner : member.json("/ip").path("owned")) {
                String id = owner.path("containerid").asText();
                if (!id.equals("weave:expose")) {
                    member.host().http("DELETE", "/ip/" + id, "");
                }
            }
        }
        boolean isRolling = random.nextBoolean();
        note(isRolling ? "one by one" : "all at once");
        for (HistoryHost member : mesh.members()) {
            member.host().kill();
            mesh.launch(member, member, range);
            if (isRolling) {
                member.awaitApi();
                mesh.awaitConnected();
            }
        }
        mesh.members().forEach(HistoryHost::awaitApi);
        mesh.members().forEach(this::awaitRange);
        backups.clear();
        settle();
    }

    private void awaitRange(HistoryHost host) {
        Await.until(
                host + " allocates from " + range,
                Host.SOON,
                () -> host.ipam().path("Range").asText().equals(range));
    }

    private String otherRange() {
        return range.equals(HistoryHost.DEFAULT_RANGE) ? OTHER_RANGE : HistoryHost.DEFAULT_RANGE;
    }

    private HistoryHost choose(List<HistoryHost> hosts) {
        HistoryHost host = pick(hosts);
        note(host.toString());
        return host;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private void note(Optional<HttpAnswer> answer) {
        note(answer.map(one -> one.body().strip()).orElse("cancelled"));
    }

    private void note(String detail) {
        steps.add(steps.removeLast() + ", " + detail);
    }

    @Override
    public void close() {
        mesh.close();
    }
}
