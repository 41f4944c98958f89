package weave.tools.tune;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import weave.tools.support.Plural;
import weave.tools.tune.Setting.Kind;

/** Derives advice on one NIC: offloads, queues, RSS, rings and interrupts. */
final class NicAdvisor {
    /** More queues than lanes spread one neighbour's traffic no further. */
    private static final int QUEUES_MAX = 16;

    /** Holds about twenty GSO frames, and still fits in the CPU's cache. */
    private static final int RING = 1024;

    private static final int RING_AFTER_DROPS = 4096;
    private static final int RPS_CORES_MIN = 4;

    private final HostAccess host;
    private final Nic nic;
    private final CpuPlan plan;
    private final List<Advice> advice = new ArrayList<>();

    private NicAdvisor(HostAccess host, Nic nic, CpuPlan plan) {
        this.host = host;
        this.nic = nic;
        this.plan = plan;
    }

    static List<Advice> advise(HostAccess host, Nic nic, CpuPlan plan) {
        NicAdvisor advisor = new NicAdvisor(host, nic, plan);
        advisor.offloads();
        if (nic.hardware()) {
            advisor.queues();
            advisor.rss();
            advisor.rings();
            advisor.interrupts();
        }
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

    private void offloads() {
        List<String> off =
                nic.offloads().entrySet().stream()
                        .filter(feature -> feature.getValue().equals("off"))
                        .map(Map.Entry::getKey)
                        // A veth passes GSO packets on whole, so GRO is off there by default.
                        .filter(name -> nic.hardware() || !name.equals("rx-gro"))
                        .toList();
        add(
                Topic.OFFLOADS,
                "has offloads switched off: " + String.join(", ", off),
                "the CPU then segments, checksums or receives every packet separately",
                off.stream().map(name -> change(Kind.FEATURE, name, "on")).toList());
    }

    private int wantedQueues() {
        return Math.min(nic.queues().max(), Math.min(QUEUES_MAX, plan.interrupts().size()));
    }

    private void queues() {
        int current = nic.queues().current();
        if (current < wantedQueues()) {
            add(
                    Topic.QUEUES,
                    "uses %d of %d queues".formatted(current, nic.queues().max()),
                    "one CPU serves each queue, so more queues receive more flows in parallel",
                    List.of(change(Kind.CHANNELS, "combined", wantedQueues())));
            if (nic.customRss()) {
                advice.add(advice.removeLast().blockedBy("it may reset your RSS table"));
            }
        } else if (current == 1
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
        if (Math.max(nic.queues().current(), wantedQueues()) < 2) {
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

    private void interrupts() {
        List<Interrupt> interrupts = nic.interrupts();
        List<Integer> cores = plan.interrupts();
        // Without remapping hardware, an interrupt goes to the first CPU of its set.
        List<Integer> used =
                interrupts.stream()
                        .flatMap(irq -> irq.cpus().stream().limit(1))
                        .distinct()
                        .sorted()
                        .toList();
        String fault;
        if (!nic.localCpus().isEmpty() && !nic.localCpus().containsAll(used)) {
            fault = "outside its NUMA node " + nic.numaNode();
        } else if (used.stream().anyMatch(plan.dataplane()::contains)) {
            fault = "which the dataplane threads should have";
        } else if (!used.isEmpty() && used.size() < Math.min(interrupts.size(), cores.size())) {
            fault = "although it has " + interrupts.size() + " queues";
        } else {
            return;
        }
        List<Change> changes = new ArrayList<>();
        for (int i = 0; i < interrupts.size(); i++) {
            changes.add(change(Kind.IRQ, interrupts.get(i).name(), cores.get(i % cores.size())));
        }
        add(
                Topic.IRQ,
                "sends its interrupts to CPU " + CpuList.format(used) + ", " + fault,
                "each queue needs a core of its own, near the NIC's memory",
                changes);
    }
}
