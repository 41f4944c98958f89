package weave.tools.datapath;

import picocli.CommandLine.Option;
import weave.core.tuning.Tuning;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.FlagGroup;
import weave.tools.daemon.config.NodeConfig;

/** The flags that say how to use the machine, as they were given; {@code null} if not. */
public final class TuningOptions implements FlagGroup<Tuning> {
    @Option(
            names = "--batch",
            paramLabel = "<count>",
            description =
                    "Batch size: frames or UDP messages read at a time, 1 to 1024. [32 from the"
                            + " bridge, 64 from the network]")
    String batch;

    @Option(
            names = "--queues",
            paramLabel = "<count>",
            description =
                    "Number of parallel dataplane queues (multiqueue), 1 to 8. Each connection uses"
                            + " one queue. [one per 4 CPUs]")
    String queues;

    @Option(
            names = "--idle",
            paramLabel = "block|yield|spin",
            description =
                    "Idle strategy of the dataplane threads: block sleeps; yield and spin busy-wait"
                            + " for lower latency, with or without yielding the CPU. [block]")
    String idle;

    @Option(
            names = "--threads",
            paramLabel = "auto|shared|dedicated|adaptive",
            description =
                    "Dataplane threads per queue: shared (one for both directions), dedicated (one"
                        + " per direction) or adaptive (a second one under load). [auto: adaptive"
                        + " with 4 or more CPUs, else shared]")
    String threads;

    @Option(
            names = "--cpus",
            paramLabel = "<list>",
            description =
                    "CPU affinity: pin the dataplane threads to these CPUs, round-robin, such as"
                            + " 2,3 or 4-7. [any]")
    String cpus;

    @Option(
            names = "--huge-pages",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description =
                    "Keep packet buffers in reserved 2 MB huge pages, or in transparent huge pages"
                            + " if too few are reserved.")
    boolean hugePages;

    @Option(
            names = "--busy-poll",
            paramLabel = "<microseconds>",
            description =
                    "Time in microseconds that the kernel busy-polls the NIC (SO_BUSY_POLL), 0 to"
                            + " 10000. [0: wait for interrupts]")
    String busyPoll;

    @Option(
            names = "--socket-buffers",
            paramLabel = "<bytes>",
            description =
                    "Size of the UDP socket receive and send buffers in bytes, 65536 to 1073741823."
                            + " [8388608]")
    String socketBuffers;

    @Option(
            names = "--offloads",
            paramLabel = "on|off",
            description =
                    "Use the kernel's segmentation (TSO, GSO), receive (GRO) and checksum offloads"
                            + " where available. [on]")
    String offloads;

    @Option(
            names = "--arp-answers",
            paramLabel = "on|off",
            description =
                    "ARP suppression: reply to ARP requests locally if the MAC address is known,"
                            + " instead of flooding them. [on]")
    String arpAnswers;

    @Override
    public Tuning settings(NodeConfig node, Environment environment) {
        return TuningArguments.tuning(this);
    }
}
