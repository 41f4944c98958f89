package weave.tools.tune;

import java.util.ArrayList;
import java.util.List;
import weave.tools.support.Plural;
import weave.tools.tune.Setting.Kind;

/** Derives advice on one NIC: queues, RSS and rings. */
final class NicAdvisor {
    /** More queues than lanes spread one neighbour's traffic no further. */
    private static final int QUEUES_MAX = 16;

    /** Holds about twenty GSO frames, and still fits in the CPU's cache. */
    private static final int RING = 1024;

    private static final int RING_AFTER_DROPS = 4096;
    private static final int RPS_CORES_MIN = 4;

    /** These drivers refuse an XDP program while more than half of their queues are in use. */
    private static final List<String> HALVED_BY_XDP = List.of("ena", "gve");

    private final HostAccess host;
    private final Nic nic;
    private final CpuPlan plan;
    private final boolean isHalved;
    private final List<Advice> advice = new ArrayList<>();

    private NicAdvisor(HostAccess host, Nic nic, CpuPlan plan, DaemonFacts daemon) {
        this.host = host;
        this.nic = nic;
        this.plan = plan;
        isHalved = daemon.datapath().equals("xdp") && HALVED_BY_XDP.contains(nic.driver());
    }

    static List<Advice> advise(HostAccess host, Nic nic, CpuPlan plan, DaemonFacts daemon) {
        NicAdvisor advisor = new NicAdvisor(host, nic, plan, daemon);
        advisor.queues();
        advisor.rss();
        advisor.rings();
        return advisor.advice;
    }

    private void add(Topic topic, String finding, String reason, List<Change> changes) {
        if (!changes.isEmpty()) {
            advice.add(Advice.change(host, topic, nic.name() + " " + finding, reason, changes));
        }
    }

    private Change change(Kind kind, String key, Object value) {
        return new Change(new Setting(kind, nic.name(), key), value.toString());
    }

    private int wanted(Nic.Size queues) {
        int max = isHalved ? queues.max() / 2 : queues.max();
        return Math.min(max, Math.min(QUEUES_MAX, plan.interrupts().size()));
    }

    private List<Change> channels() {
        Nic.Channels channels = nic.channels();
        List<Change> changes = new ArrayList<>();
        if (nic.queues().current() < wanted(nic.queues())) {
            // Receive-only channels beside the combined ones count towards the limit.
            changes.add(
                    channels.areSeparate()
                            ? change(Kind.CHANNELS, "rx", wanted(nic.queues()))
                            : change(
                                    Kind.CHANNELS,
                                    "combined",
                                    wanted(nic.queues()) - channels.rx().current()));
        }
        if (channels.areSeparate() && channels.tx().current() < wanted(channels.tx())) {
            changes.add(change(Kind.CHANNELS, "tx", wanted(channels.tx())));
        }
        return changes;
    }

    private String queuesInUse() {
        Nic.Size rx = nic.queues();
        Nic.Size tx = nic.channels().tx();
        return nic.channels().areSeparate()
                ? "uses %d of %d receive and %d of %d transmit queues"
                        .formatted(rx.current(), rx.max(), tx.current(), tx.max())
                : "uses %d of %d queues".formatted(rx.current(), rx.max());
    }

    private void queues() {
        List<Change> channels = channels();
        if (!channels.isEmpty()) {
            add(
                    Topic.QUEUES,
                    queuesInUse(),
                    "one CPU serves each queue, so more queues carry more flows in parallel",
                    channels);
            if (nic.customRss()) {
                advice.add(advice.removeLast().blockedBy("it may reset your RSS table"));
            }
        }
        if (nic.queues().current() == 1
                && wanted(nic.queues()) < 2
                && plan.interrupts().size() >= RPS_CORES_MIN
                && nic.rpsCpus().matches("[0,]+")) {
            Setting rps = Setting.file(nic.name(), Nic.rpsFile(nic.name()));
            add(
                    Topic.QUEUES,
                    "has a single queue, and RPS is off",
                    "RPS spreads received flows over the CPUs in software",
                    List.of(new Change(rps, CpuList.mask(plan.interrupts()))));
        }
    }

    private void rss() {
        if (Math.max(nic.queues().current(), wanted(nic.queues())) < 2) {
            return;
        }
        add(
                Topic.RSS,
                "selects the queue for UDP without the ports",
                "all VXLAN flows and sleeve lanes from one host then arrive on one queue",
                nic.rssFields().entrySet().stream()
                        .filter(flow -> !flow.getValue().contains("f"))
                        .map(flow -> change(Kind.RSS, flow.getKey(), "sdfn"))
                        .toList());
    }

    private void rings() {
        int rx = Math.min(nic.rxRing().max(), nic.drops() > 0 ? RING_AFTER_DROPS : RING);
        if (nic.rxRing().current() > 0 && nic.rxRing().current() < rx) {
            add(
                    Topic.RINGS,
                    "has a receive ring of %d of %d descriptors%s"
                            .formatted(
                                    nic.rxRing().current(),
                                    nic.rxRing().max(),
                                    nic.drops() > 0
                                            ? ", and has dropped "
                                                    + Plural.count(nic.drops(), "packet")
                                            : ""),
                    "one GSO frame arrives as about 45 packets, so a short ring overflows in"
                            + " bursts",
                    List.of(change(Kind.RING, "rx", rx)));
        }
    }
}
