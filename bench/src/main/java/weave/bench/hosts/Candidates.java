package weave.bench.hosts;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import weave.bench.hosts.agent.Connection;
import weave.bench.hosts.agent.DaemonState;
import weave.bench.hosts.agent.HostDescription;
import weave.bench.hosts.agent.TuningFlags;
import weave.core.fastdp.FastMtu;
import weave.core.sleeve.LaneNames;
import weave.core.tuning.ThreadingMode;
import weave.core.tuning.Tuning;
import weave.kernel.uplink.OffloadLimits;

/**
 * The changes of flags that may help on a pair of hosts. None affects encryption, policy or flows.
 */
final class Candidates {
    private static final long BUFFERS = Tuning.SOCKET_BUFFER_LENGTH_DEFAULT;

    private final PairFacts hosts;
    private final Goal goal;
    private final TuningFlags current;
    private final List<Variant> found = new ArrayList<>();

    private Candidates(PairFacts hosts, Goal goal, TuningFlags current) {
        this.hosts = hosts;
        this.goal = goal;
        this.current = current;
    }

    /**
     * Each has only the flags that it changes.
     *
     * @param hasFallenBack whether these flags ask for a kernel datapath, and get sleeve
     */
    static List<Variant> of(
            PairFacts hosts, Goal goal, TuningFlags current, boolean hasFallenBack) {
        Candidates candidates = new Candidates(hosts, goal, current);
        candidates.datapaths();
        if (goal != Goal.LATENCY) {
            candidates.packetSizes();
        }
        if (current.isUserSpace() || hasFallenBack) {
            candidates.userSpace();
        }
        return candidates.found;
    }

    private void add(boolean applies, String name, String... flags) {
        TuningFlags change = TuningFlags.of(flags).without(current);
        if (applies && !change.names().isEmpty()) {
            found.add(new Variant(name, change));
        }
    }

    private boolean isEncrypted() {
        return current.isOn(TuningFlags.ENCRYPTED);
    }

    private boolean allNics(Predicate<JsonNode> condition) {
        return hosts.both().stream().allMatch(host -> host.allNics(condition));
    }

    private void datapaths() {
        add(true, "sleeve", "--datapath=sleeve");
        add(current.isUserSpace(), "kernel", "--datapath=auto");
        boolean isDirectPossible = hosts.suitsDirectRouting() && !isEncrypted();
        if (current.isUserSpace()) {
            add(isDirectPossible, "direct", "--datapath=auto", "--direct-routing");
        } else {
            add(isDirectPossible, "direct", "--direct-routing");
        }
        add(allNics(nic -> nic.path("zeroCopy").asText().equals("yes")), "xdp", "--datapath=xdp");
    }

    private void packetSizes() {
        int mtu = Integer.parseInt(current.value("--mtu", Integer.toString(FastMtu.DEFAULT)));
        int fitting = hosts.largestMtu(current.isUserSpace(), isEncrypted());
        int largest = Math.clamp(fitting, FastMtu.MIN, FastMtu.MAX);
        add(mtu > largest || largest > mtu * 1.02, "mtu", "--mtu=" + largest);
        add(
                !current.isUserSpace()
                        && !isEncrypted()
                        && allNics(nic -> nic.path("tsoMax").asInt() > OffloadLimits.LEGACY)
                        && !allNics(nic -> nic.path("gsoMax").asInt() > OffloadLimits.LEGACY),
                "big-tcp",
                "--big-tcp=on");
    }

    private void userSpace() {
        boolean hasManyCpus = hosts.cpus() >= ThreadingMode.CORES_MIN;
        if (goal == Goal.LATENCY) {
            add(hasManyCpus, "shared", "--threads=shared");
            add(hasManyCpus, "spin", "--idle=spin");
            add(allNics(nic -> nic.path("hardware").asBoolean()), "busy-poll", "--busy-poll=50");
            return;
        }
        add(current.value("--offloads", "on").equals("off"), "offloads", "--offloads=on");
        String lanes = Integer.toString(LaneNames.LANES_MAX);
        add(!current.value("--lanes", lanes).equals(lanes), "lanes", "--lanes=" + lanes);
        long buffers = Long.parseLong(current.value("--socket-buffers", Long.toString(BUFFERS)));
        add(
                buffers <= BUFFERS,
                "buffers",
                "--socket-buffers=" + (buffers < BUFFERS ? BUFFERS : 4 * BUFFERS));
        add(true, "batch", "--batch=256");
        add(goal == Goal.CPU && hasManyCpus, "shared", "--threads=shared");
        add(
                goal == Goal.CPU && !current.value("--idle", "block").equals("block"),
                "block",
                "--idle=block");
        add(hasManyCpus, "dedicated", "--threads=dedicated");
        add(hasManyCpus, "huge-pages", "--huge-pages");
        int queues = Math.clamp(hosts.cpus() / 2, 1, Tuning.QUEUES_MAX);
        add(queues > Tuning.queuesSuited(hosts.cpus()), "queues", "--queues=" + queues);
    }

    /** The flags of the client's installed daemon, as far as its status shows them. */
    static TuningFlags installedFlags(HostDescription client, Connection connection) {
        DaemonState daemon = client.installed();
        int cpus = client.environment().cores();
        List<String> flags = new ArrayList<>();
        if (connection == null ? daemon.password() : connection.encrypted()) {
            flags.add(TuningFlags.ENCRYPTED);
        }
        if (connection != null
                && (connection.overlay().equals("direct")
                        || connection.reason().startsWith("direct routing"))) {
            flags.add("--direct-routing");
        }
        addUnlessDefault(flags, "--datapath", daemon.datapath(), "vxlan");
        addUnlessDefault(flags, "--mtu", daemon.mtu(), FastMtu.DEFAULT);
        addUnlessDefault(flags, "--idle", daemon.setting("Idle"), "block");
        addUnlessDefault(flags, "--busy-poll", daemon.number("BusyPoll", 0), 0L);
        addUnlessDefault(
                flags, "--socket-buffers", daemon.number("SocketBuffers", BUFFERS), BUFFERS);
        addUnlessDefault(
                flags, "--queues", (int) daemon.number("Queues", 1), Tuning.queuesSuited(cpus));
        addUnlessDefault(
                flags,
                "--threads",
                daemon.setting("Threads"),
                cpus >= ThreadingMode.CORES_MIN ? "adaptive" : "shared");
        if (daemon.setting("Batch").matches("([0-9]+) captured, \\1 received")) {
            flags.add("--batch=" + daemon.number("Batch", 0));
        }
        if (daemon.setting("Offloads").equals("off")) {
            flags.add("--offloads=off");
        }
        if (daemon.setting("Pages").matches("huge|transparent")) {
            flags.add("--huge-pages");
        }
        return TuningFlags.parse(flags);
    }

    private static void addUnlessDefault(
            List<String> flags, String name, Object value, Object byDefault) {
        if (!value.equals(byDefault) && !value.toString().isEmpty()) {
            flags.add(name + "=" + value);
        }
    }
}
