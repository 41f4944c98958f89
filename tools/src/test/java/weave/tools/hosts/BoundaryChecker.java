package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Stream;
import weave.linux.bpf.Bpf;
import weave.testkit.Await;
import weave.tools.hosts.BoundaryLab.Streams;
import weave.tools.hosts.BoundaryModel.Admission;
import weave.tools.hosts.BoundaryModel.Agent;
import weave.tools.hosts.BoundaryModel.Case;
import weave.tools.hosts.BoundaryModel.Daemon;
import weave.tools.hosts.BoundaryModel.Receiver;
import weave.tools.hosts.BoundaryModel.State;
import weave.tools.hosts.BoundaryModel.Verdict;

/** Takes a {@link BoundaryLab} through all states, and compares what arrives with the model. */
final class BoundaryChecker {
    /** Few enough for the kernel's queues. */
    private static final int BATCH = 64;

    private static final Duration RESEND = Duration.ofMillis(200);

    /** For each place of the agent. */
    private static final int EXAMPLES_MAX = 20;

    private final BoundaryLab lab;
    private final Function<State, List<Case>> cases;
    private final List<Probe> probes = new ArrayList<>();
    private final BitSet arrived = new BitSet();

    /** The first example of each kind of fault, so that one kind does not hide the others. */
    private final Map<String, Probe> faults = new TreeMap<>();

    /** Zero after a lost control: the run has failed, and only looks for forbidden arrivals. */
    private Duration patience = Host.SOON;

    /**
     * The number of the first probe whose arrival still counts. No control waits for a probe that
     * takes a slower path, such as Open vSwitch's upcall queue, so it can arrive in the next state.
     */
    private int firstJudged;

    /** Earlier probes that arrive now may have met the policies without their tiers. */
    private int firstAfterTiers;

    private record Probe(State state, Case sent, Receiver receiver) {
        Verdict verdict() {
            return BoundaryModel.verdict(state, sent, receiver);
        }

        boolean isBlockedWithoutTiers() {
            State without =
                    new State(
                            state.daemon(),
                            state.hasBridgeNetfilter(),
                            state.admission(),
                            state.isFast(),
                            false,
                            state.agent());
            return BoundaryModel.verdict(without, sent, receiver) == Verdict.BLOCKED;
        }
    }

    private BoundaryChecker(BoundaryLab lab, Function<State, List<Case>> cases) {
        this.lab = lab;
        this.cases =
                state -> cases.apply(state).stream().filter(one -> lab.has(one.route())).toList();
    }

    /**
     * @param cases what is sent in each state
     */
    static void check(Lab hosts, String datapath, Function<State, List<Case>> cases)
            throws Exception {
        check(hosts, datapath, Streams.NONE, cases);
    }

    /** The same beside TCP streams that use BIG TCP in the kernel, and lanes on sleeve. */
    static void checkBesideStreams(Lab hosts, String datapath, Function<State, List<Case>> cases)
            throws Exception {
        check(hosts, datapath, Streams.LARGE, cases);
    }

    /** The same for hosts that become members, and one that is revoked. */
    static void checkMembers(Lab hosts, String datapath, Function<State, List<Case>> cases)
            throws Exception {
        try (BoundaryLab lab = new BoundaryLab(hosts, datapath, Streams.NONE)) {
            BoundaryChecker checker = new BoundaryChecker(lab, cases);
            checker.joinAndRevoke(!datapath.equals("sleeve"));
            checker.report();
        }
    }

    static void check(
            Lab hosts, String datapath, Streams streams, Function<State, List<Case>> cases)
            throws Exception {
        try (BoundaryLab lab = new BoundaryLab(hosts, datapath, streams)) {
            BoundaryChecker checker = new BoundaryChecker(lab, cases);
            for (Admission admission :
                    List.of(Admission.OPEN, Admission.PASSWORD, Admission.PASSWORD_AND_TRUST)) {
                boolean isFast =
                        !datapath.equals("sleeve")
                                && (admission != Admission.PASSWORD || lab.hasEsp());
                checker.checkStates(admission, isFast);
                lab.host.terminate();
                lab.peer.terminate();
            }
            checker.report();
        }
    }

    private void checkStates(Admission admission, boolean isFast) throws Exception {
        String overlay = isFast ? "fastdp" : "sleeve";
        launchBoth(admission, isFast);
        if (admission == Admission.OPEN) {
            lab.populate();
        }
        for (boolean hasNetfilter : List.of(false, true)) {
            lab.setBridgeNetfilter(hasNetfilter);
            // Each password and each setting of netfilter occurs with and without tiers.
            boolean hasTiers = hasNetfilter != (admission == Admission.PASSWORD);
            if (!hasTiers) {
                lab.collect(this::arrived);
                firstAfterTiers = probes.size();
            }
            lab.setTiers(hasTiers);
            try (BulkStreams _ = lab.startStreams(admission, isFast)) {
                send(new State(Daemon.RUNNING, hasNetfilter, admission, isFast, hasTiers));
                lab.host.kill();
                send(new State(Daemon.ABSENT, hasNetfilter, admission, isFast, hasTiers));
            }
            State starting = new State(Daemon.STARTING, hasNetfilter, admission, isFast, hasTiers);
            List<Case> all = cases.apply(starting);
            lab.launch(lab.host, admission);
            sendUntilStarted(starting, all, overlay);
            lab.awaitCarriedBy(overlay);
        }
        if (admission == Admission.OPEN) {
            sendBesideAgents(isFast);
        }
    }

    /** The packets are the check: they are also sent if the daemon stays behind the agent. */
    private void sendBesideAgents(boolean isFast) {
        List<Agent> places = new ArrayList<>(List.of(Agent.AFTER, Agent.BEFORE));
        if (Bpf.hasTcx()) {
            places.add(Agent.FILTER_AFTER_TCX);
        }
        for (Agent place : places) {
            try (MonitoringAgent agent =
                    place == Agent.FILTER_AFTER_TCX
                            ? new MonitoringAgent(lab.host, true)
                            : new MonitoringAgent(lab.host)) {
                if (place == Agent.BEFORE) {
                    // Policy lapses until the daemon has overtaken the agent.
                    lab.collect(this::arrived);
                    firstJudged = probes.size();
                }
                agent.attachBesideDaemon(place == Agent.BEFORE);
                long deadline = System.nanoTime() + Host.SOON.toNanos();
                while (!agent.hidden().isEmpty() && System.nanoTime() < deadline) {
                    LockSupport.parkNanos(RESEND.toNanos());
                }
                send(new State(Daemon.RUNNING, true, Admission.OPEN, isFast, true, place));
                assertTrue(agent.frames() > 0, "the agent runs");
            }
        }
    }

    private void joinAndRevoke(boolean hasKernel) throws Exception {
        boolean isFast = hasKernel && lab.hasEsp();
        launchBoth(Admission.OPEN, hasKernel);
        lab.populate();
        lab.setBridgeNetfilter(false);
        // An unencrypted neighbour would prevent the invitation.
        lab.peer.kill();
        Await.until("no neighbour", Host.SOON, () -> !lab.host.connectedTo(lab.peer));
        String token = MemberHosts.invite(lab.host);
        lab.launch(lab.peer, Admission.OPEN);
        lab.peer.awaitAnswers();
        MemberHosts.join(lab.peer, token);
        lab.awaitCarriedBy(isFast ? "fastdp" : "sleeve");
        sendWithAndWithoutDaemon(Admission.CERTIFICATES, isFast);
        lab.peer.terminate();

        launchBoth(Admission.PEER_REVOKED, hasKernel);
        lab.peer.kill();
        MemberHosts.revoke(lab.host, lab.peer);
        sendWithAndWithoutDaemon(Admission.PEER_REVOKED, hasKernel);
    }

    private void launchBoth(Admission admission, boolean isFast) throws IOException {
        lab.launch(lab.host, admission);
        lab.launch(lab.peer, admission);
        lab.awaitCarriedBy(isFast ? "fastdp" : "sleeve");
    }

    private void sendWithAndWithoutDaemon(Admission admission, boolean isFast) {
        send(new State(Daemon.RUNNING, false, admission, isFast, false));
        lab.host.kill();
        send(new State(Daemon.ABSENT, false, admission, isFast, false));
    }

    private void send(State state) {
        long began = System.nanoTime();
        List<Case> all = cases.apply(state);
        for (int first = 0; first < all.size(); first += BATCH) {
            sendBatch(state, all, first);
        }
        long seconds = Duration.ofNanos(System.nanoTime() - began).toSeconds();
        System.out.printf("%s: %d cases in %d s%n", state, all.size(), seconds);
    }

    /** Sends all cases, again and again, until the connection is back. */
    private void sendUntilStarted(State state, List<Case> all, String overlay) {
        long deadline = System.nanoTime() + Host.SOON.toNanos();
        for (int sent = 0; ; sent += BATCH) {
            sendBatch(state, all, sent % all.size());
            if (sent >= all.size()
                    && (lab.peer.carriesBy(overlay, lab.host) || System.nanoTime() > deadline)) {
                return;
            }
        }
    }

    /** A forbidden probe precedes its control on the same path, and is repeated with it. */
    private void sendBatch(State state, List<Case> all, int from) {
        int first = probes.size();
        for (Case one : all.subList(from, Math.min(all.size(), from + BATCH))) {
            one.receivers().forEach(receiver -> probes.add(new Probe(state, one, receiver)));
        }
        long deadline = System.nanoTime() + patience.toNanos();
        do {
            lab.pingFromIsolated();
            for (int number = first; number < probes.size(); number++) {
                if (!arrived.get(number)) {
                    lab.send(probes.get(number).sent, probes.get(number).receiver, number);
                }
            }
        } while (!awaitControls(first) && System.nanoTime() < deadline);
        for (Probe probe : patience.isZero() ? List.<Probe>of() : missing(first)) {
            note("lost", probe);
            patience = Duration.ZERO;
        }
    }

    private boolean awaitControls(int first) {
        long end = System.nanoTime() + RESEND.toNanos();
        while (true) {
            lab.collect(this::arrived);
            boolean isComplete = missing(first).isEmpty();
            if (isComplete || System.nanoTime() > end) {
                return isComplete;
            }
            LockSupport.parkNanos(Duration.ofMillis(1).toNanos());
        }
    }

    private List<Probe> missing(int first) {
        List<Probe> missing = new ArrayList<>();
        for (int number = first; number < probes.size(); number++) {
            if (!arrived.get(number) && probes.get(number).verdict() == Verdict.ARRIVES) {
                missing.add(probes.get(number));
            }
        }
        return missing;
    }

    private void arrived(Receiver receiver, int number) {
        boolean isJudged = number >= firstJudged && number < probes.size();
        if (isJudged && probes.get(number).receiver == receiver) {
            arrived.set(number);
            Probe probe = probes.get(number);
            if (probe.verdict() == Verdict.BLOCKED
                    && (number >= firstAfterTiers || probe.isBlockedWithoutTiers())) {
                note("forbidden", probe);
            }
        }
    }

    private void note(String what, Probe probe) {
        BoundaryPacket packet = probe.sent.packet();
        String kind = packet.payload().protocol() == BoundaryPacket.Payload.ICMP ? "ICMP" : "other";
        faults.putIfAbsent(
                "%s: %s to %s, %s, agent %s"
                        .formatted(
                                what,
                                probe.sent.route(),
                                probe.receiver,
                                kind,
                                probe.state.agent()),
                probe);
    }

    private void report() {
        lab.collect(this::arrived);
        long forbidden = probes.stream().filter(one -> one.verdict() == Verdict.BLOCKED).count();
        System.out.printf(
                "%d probes, %d forbidden, %d arrived%n",
                probes.size(), forbidden, arrived.cardinality());
        List<String> examples =
                Stream.of(Agent.values())
                        .flatMap(agent ->
                                faults.entrySet().stream()
                                        .filter(one -> one.getValue().state.agent() == agent)
                                        .limit(EXAMPLES_MAX))
                        .map(one ->
                                "%s%n    %s%n    %s"
                                        .formatted(
                                                one.getKey(),
                                                one.getValue().state,
                                                one.getValue().sent.packet()))
                        .toList();
        assertTrue(faults.isEmpty(), () -> String.join("\n", examples));
    }
}
