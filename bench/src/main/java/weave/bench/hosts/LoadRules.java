package weave.bench.hosts;

import static weave.bench.hosts.Diagnosis.text;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import weave.bench.hosts.Bottleneck.Kind;
import weave.bench.hosts.PathResult.Evidence;
import weave.bench.hosts.agent.HostCounters.Counter;
import weave.bench.hosts.agent.HostDescription;
import weave.bench.traffic.TcpProbe;
import weave.core.tuning.Tuning;

/** Finds bottlenecks in the throughput and the counters of one probe. */
final class LoadRules {
    /** From this share on, a CPU, a thread, a queue or a link counts as full. */
    static final double FULL = 0.85;

    /** Only below this share is a CPU ruled out: a thread that migrates fills none of them. */
    static final double SPARE = 0.6;

    private static final double THROTTLES_MIN = 10;

    /** Lower rates of loss, per segment sent, do not slow TCP on a short path. */
    private static final double DROP_RATIO = 0.0002;

    private static final double RETRANSMIT_RATIO = 0.005;
    private static final long SMALL_BUFFER = 512 << 10;
    private static final long DAEMON_BUFFERS = Tuning.SOCKET_BUFFER_LENGTH_DEFAULT;

    private record End(String role, HostDescription host, Usage usage) {}

    private record Throttle(String evidence, String remedy) {}

    private final Diagnosis diagnosis;
    private final String probe;
    private final End sender;
    private final End receiver;
    private final double rate;
    private final StreamScaling scaling;
    private final int streams;

    LoadRules(Diagnosis diagnosis, String probe, Evidence evidence) {
        this.diagnosis = diagnosis;
        this.probe = probe;
        End client = new End("client", diagnosis.hosts.client(), evidence.client());
        End server = new End("server", diagnosis.hosts.server(), evidence.server());
        sender = probe.endsWith(TcpProbe.REVERSE) ? server : client;
        receiver = sender == client ? server : client;
        rate = diagnosis.median(diagnosis.path.name(), probe).orElse(0.0);
        scaling = diagnosis.scaling(sender == server);
        streams = scaling.streams(probe);
    }

    void apply() {
        if (!probe.startsWith("tcp")) {
            // An unthrottled UDP sender always saturates its CPU and overflows a queue.
            cpuLoad(receiver, FULL).filter(_ -> !hasTcp()).ifPresent(this::addCpu);
            return;
        }
        Optional<String> saturation = cpuLoad(FULL);
        Optional<String> competition = competition(receiver).or(() -> competition(sender));
        Optional<String> highLoad = cpuLoad(SPARE).or(this::loadOfBothEnds);
        boolean hasSpareCpu = highLoad.isEmpty() && competition.isEmpty();
        tcpBuffers();
        if (isAtLinkSpeed() || isLimitedByNetwork(hasSpareCpu)) {
            return;
        }
        if (saturation.isEmpty() && competition.isPresent()) {
            // Waiting for a CPU also causes drops and retransmissions.
            diagnosis.obscure(competition.get());
            return;
        }
        List.of(receiver, sender).forEach(this::drops);
        if (saturation.isPresent()) {
            queue();
            addCpu(saturation.get());
        } else if (hasSpareCpu) {
            flowLimit();
        } else {
            diagnosis.suspect("during " + probe + " " + highLoad.orElseThrow());
        }
        retransmissions();
    }

    private boolean hasTcp() {
        return diagnosis.path.evidence().keySet().stream().anyMatch(one -> one.startsWith("tcp"));
    }

    private boolean isSingleStream() {
        return streams == 1;
    }

    private Optional<String> competition(End end) {
        return Optional.of(end.usage.other())
                .filter(Usage.OtherLoad::competes)
                .map(other ->
                        text(
                                "the limit is hidden: during %s the benchmark competed with %.1f"
                                        + " CPUs of other load on the %s",
                                probe, other.cpus(), end.role));
    }

    private Optional<String> cpuLoad(double atLeast) {
        return cpuLoad(receiver, atLeast).or(() -> cpuLoad(sender, atLeast));
    }

    /** Describes a thread or CPU that was busy for at least this share of the time. */
    private Optional<String> cpuLoad(End end, double atLeast) {
        // A polling daemon keeps its CPU busy at any load.
        boolean polls =
                diagnosis.path.daemons().stream()
                        .anyMatch(daemon -> daemon.setting("Idle").matches("spin|yield"));
        Usage.Share thread = end.usage.thread();
        if (thread.share() >= atLeast && !(polls && thread.name().startsWith("weave-"))) {
            return Optional.of(
                    text(
                            "the %s's thread %s used %.0f %% of a CPU",
                            end.role, thread.name(), 100 * Math.min(1, thread.share())));
        }
        Usage.Share cpu = end.usage.cpu();
        return cpu.share() >= atLeast && !polls
                ? Optional.of(
                        text(
                                "the %s's CPU %s was %.0f %% busy with this traffic",
                                end.role, cpu.name(), 100 * cpu.share()))
                : Optional.empty();
    }

    /**
     * On one machine, a stream's sender and receiver may take turns on one CPU and migrate
     * together, so that no thread or CPU looks busy. A daemon's threads do not count, because they
     * spin between packets.
     */
    private Optional<String> loadOfBothEnds() {
        double share =
                Stream.of(sender.usage.thread(), receiver.usage.thread())
                        .filter(thread -> thread.name().startsWith("bench-"))
                        .mapToDouble(Usage.Share::share)
                        .sum();
        return sender.usage.sharesKernel() && share >= SPARE
                ? Optional.of(
                        text(
                                "a sender and a receiver on one machine together used %.0f %% of"
                                        + " a CPU",
                                100 * share))
                : Optional.empty();
    }

    private void addCpu(String saturation) {
        diagnosis.add(
                Kind.CPU,
                "during " + probe + " " + saturation,
                diagnosis.isLink()
                        ? "use more streams or jumbo frames, and see weave tune"
                        : "only settings that need less CPU per byte help; --tune searches for"
                                + " them");
    }

    /** A stream's window is about half its buffer. */
    private void tcpBuffers() {
        End smaller = sender.usage.tcpBuffer() < receiver.usage.tcpBuffer() ? sender : receiver;
        long buffer = smaller.usage.tcpBuffer();
        double roundTripMicros = diagnosis.hosts.roundTripMicros();
        double limit = buffer / 2.0 * Byte.SIZE / roundTripMicros / 1e3;
        if (isSingleStream() && (buffer < SMALL_BUFFER || rate >= limit * FULL)) {
            diagnosis.add(
                    Kind.SOCKET_BUFFERS,
                    text(
                            "on the %s, tcp_rmem or tcp_wmem limits a socket to %d bytes, at a"
                                    + " round-trip time of %.0f us",
                            smaller.role, buffer, roundTripMicros),
                    buffer < SMALL_BUFFER
                            ? diagnosis.tune(smaller.host, "buffers")
                            : "raise the last value of both sysctls on both hosts");
        }
    }

    private boolean isAtLinkSpeed() {
        End slower = speed(sender).limit(rate) <= speed(receiver).limit(rate) ? sender : receiver;
        UplinkSpeed speed = speed(slower);
        long megabits = speed.limit(rate);
        // A virtual NIC may carry more than its nominal speed.
        if (megabits == 0 || rate * 1e3 < megabits * FULL || rate * 1e3 > megabits) {
            return false;
        }
        boolean hasIdleNics = megabits < speed.total();
        if (hasIdleNics
                && scaling.fastestAbove(streams)
                        .filter(many -> many.getValue() * 1e3 > megabits)
                        .isPresent()) {
            addFlowLimit("a flow uses one NIC of " + megabits + " Mbit/s:", "", "use more streams");
        } else {
            diagnosis.addLink(
                    rate,
                    text("%s carried %.2f Gbit/s on a link of %d Mbit/s", probe, rate, megabits),
                    hasIdleNics
                            ? "that is one of the "
                                    + slower.role
                                    + "'s NICs; use more streams without ESP, and see weave tune"
                                    + " --only=balance"
                            : "only a faster link helps");
        }
        return true;
    }

    private static UplinkSpeed speed(End end) {
        return UplinkSpeed.of(end.host);
    }

    /** An overlay's CPU use does not count here, because its daemon spins between packets. */
    private boolean isLimitedByNetwork(boolean hasSpareCpu) {
        double ofLink = diagnosis.median(PathResult.LINK, probe).orElse(Double.MAX_VALUE);
        Optional<Throttle> throttle = throttle();
        boolean isLimited =
                diagnosis.isLink()
                        ? throttle.isPresent() || hasSpareCpu
                        : diagnosis.isLinkLimited && rate >= ofLink * FULL;
        if (!isLimited || diagnosis.has(Kind.SOCKET_BUFFERS) || scaling.risesAbove(streams)) {
            return false;
        }
        Throttle cause = throttle.orElseGet(this::unseenThrottle);
        diagnosis.addLink(
                rate,
                text(
                        "%s carried %.2f Gbit/s%s, and %s",
                        probe,
                        rate,
                        diagnosis.isLink() ? "" : text(" of the link's %.2f", ofLink),
                        cause.evidence),
                cause.remedy);
        return true;
    }

    /** A limit that one of the hosts counts. */
    private Optional<Throttle> throttle() {
        if (sender.usage.rate(Counter.QDISC_THROTTLES) > THROTTLES_MIN) {
            return Optional.of(
                    new Throttle(
                            text(
                                    "the qdisc %s on the %s throttled it",
                                    sender.usage.qdisc(), sender.role),
                            "see tc qdisc show dev " + sender.host.device()));
        }
        return Stream.of(sender, receiver)
                .filter(end -> end.usage.rate(Counter.ALLOWANCE_EXCEEDED) > THROTTLES_MIN)
                .findFirst()
                .map(end ->
                        new Throttle(
                                "the " + end.role + " exceeded its instance's network allowance",
                                "use a larger instance type; weave tune names the allowance"));
    }

    private Throttle unseenThrottle() {
        return new Throttle(
                "needed little CPU time",
                scaling.isKnown()
                        ? "the network between the hosts is the limit"
                        : "the network limits either each flow or their sum; --measure=tcp,tcp-max"
                                + " tells which");
    }

    private void flowLimit() {
        if (!scaling.isKnown() || diagnosis.has(Kind.SOCKET_BUFFERS)) {
            return;
        }
        double ofLink = diagnosis.median(PathResult.LINK, probe).orElse(0.0);
        boolean isOfUdp = ofLink >= rate * StreamScaling.FLOW_FACTOR;
        boolean hasOneLane = diagnosis.usesUserSpace() && diagnosis.path.connection().lanes() == 1;
        if (!scaling.risesAbove(streams) && !(isOfUdp && hasOneLane)) {
            return;
        }
        String remedy =
                "use more streams"
                        + (scaling.needsMoreStreams()
                                ? " (--measure=tcp-max finds how many help)"
                                : "");
        if (isOfUdp && hasOneLane) {
            remedy = "set --lanes=16, allow UDP from any source port, and " + remedy;
        }
        if (isOfUdp
                && diagnosis.hosts.suitsDirectRouting()
                && !diagnosis.path.connection().encrypted()) {
            remedy += "; or set --direct-routing, which needs no UDP";
        }
        addFlowLimit(
                "a limit per " + (isOfUdp ? "UDP flow" : "flow") + ": with CPU to spare,",
                isOfUdp ? text("; on the link it has %.2f", ofLink) : "",
                remedy);
    }

    private void addFlowLimit(String cause, String comparison, String remedy) {
        String more =
                scaling.fastestAbove(streams)
                        .map(many -> text(", and %d streams %.2f", many.getKey(), many.getValue()))
                        .orElse(
                                text(
                                        ", which still rose with the last of its %d streams",
                                        streams));
        diagnosis.add(
                Kind.FLOW_LIMIT,
                text("%s %s carried %.2f Gbit/s%s%s", cause, probe, rate, more, comparison),
                remedy);
    }

    private void queue() {
        Usage.Share queue = receiver.usage.queue();
        if (!isSingleStream() && queue.share() >= FULL) {
            diagnosis.add(
                    Kind.QUEUE,
                    text(
                            "during %s the %s's receive queue %s got %.0f %% of the packets",
                            probe, receiver.role, queue.name(), 100 * queue.share()),
                    diagnosis.path.connection() != null
                                    && diagnosis.path.connection().encrypted()
                                    && !diagnosis.usesUserSpace()
                            ? "ESP has no ports to hash; try --encrypted-datapath=auto or"
                                    + " --datapath=sleeve"
                            : diagnosis.tune(receiver.host, "rss"));
        }
    }

    private boolean isFrequent(End end, Counter counter, double ratio) {
        return end.usage.rate(counter) > Math.max(1, sender.usage.rate(Counter.TCP_SENT) * ratio);
    }

    private String dropped(End end, String by, Counter counter) {
        return text(
                "during %s the %s's %s dropped %.0f packets/s",
                probe, end.role, by, end.usage.rate(counter));
    }

    private void drops(End end) {
        if (diagnosis.usesUserSpace() && isFrequent(end, Counter.SOCKET_DROPS, DROP_RATIO)) {
            long buffers = diagnosis.path.daemons().getFirst().number("SocketBuffers", 0);
            diagnosis.add(
                    Kind.SOCKET_BUFFERS,
                    dropped(end, "UDP sockets", Counter.SOCKET_DROPS),
                    "set --socket-buffers=" + Math.max(DAEMON_BUFFERS, 4 * buffers));
        }
        if (isFrequent(end, Counter.NIC_DROPS, DROP_RATIO)) {
            diagnosis.add(
                    Kind.DROPS,
                    dropped(end, "NIC", Counter.NIC_DROPS),
                    diagnosis.tune(end.host, "rings,queues"));
        }
        if (isFrequent(end, Counter.BACKLOG_DROPS, DROP_RATIO)) {
            diagnosis.add(
                    Kind.DROPS,
                    dropped(end, "input backlog", Counter.BACKLOG_DROPS),
                    diagnosis.tune(end.host, "buffers"));
        }
        if (isFrequent(end, Counter.QDISC_DROPS, DROP_RATIO)) {
            diagnosis.add(
                    Kind.DROPS,
                    dropped(end, "qdisc " + end.usage.qdisc(), Counter.QDISC_DROPS),
                    "see tc -s qdisc show dev " + end.host.device());
        }
    }

    private void retransmissions() {
        if (isFrequent(sender, Counter.TCP_RETRANSMITTED, RETRANSMIT_RATIO)) {
            double share =
                    sender.usage.rate(Counter.TCP_RETRANSMITTED)
                            / Math.max(1, sender.usage.rate(Counter.TCP_SENT));
            diagnosis.add(
                    Kind.RETRANSMISSIONS,
                    text(
                            "during %s the %s retransmitted %.1f %% of its segments",
                            probe, sender.role, 100 * share),
                    diagnosis.has(Kind.DROPS) || diagnosis.has(Kind.SOCKET_BUFFERS)
                            ? "remove the drops above"
                            : "look for loss in the switches, and in weave report");
        }
    }
}
