package weave.bench.kubernetes;

import java.util.regex.Pattern;
import weave.bench.lab.Lab;
import weave.bench.lab.Side;

/**
 * Checks by the kernel's counters that containers' packets bypass netfilter. A packet that crosses
 * a node's bridge, or that kube-proxy's rules translate, is counted in the chain FORWARD.
 */
final class BypassCheck {
    /** Pings and the first packets to an unknown MAC address always cross the bridge. */
    private static final long TOLERATED_PACKETS = 20;

    private static final double TOLERATED_SHARE = 0.01;

    /** The packet counter of a rule, or of the chain's policy. */
    private static final Pattern COUNTER =
            Pattern.compile("^(?:Chain FORWARD \\(policy \\w+)? *(\\d+) ", Pattern.MULTILINE);

    /** A container has one interface: eth0, or ethwe if weaved has attached it. */
    private static final String READ_SENT = "cat /sys/class/net/eth*/statistics/tx_packets";

    private final Lab lab;
    private Counts previous;

    /**
     * Packet counts.
     *
     * @param sent by both containers
     * @param filtered the sum of the counters in FORWARD on both hosts
     */
    record Counts(long sent, long filtered) {
        /** A negative count proves nothing: the rules were rewritten, which resets counters. */
        boolean isBypassed() {
            return filtered >= 0 && filtered <= TOLERATED_PACKETS + sent * TOLERATED_SHARE;
        }
    }

    BypassCheck(Lab lab) {
        this.lab = lab;
        previous = read();
    }

    /** Returns the counts since the previous call. */
    Counts next() {
        Counts before = previous;
        previous = read();
        return new Counts(previous.sent - before.sent, previous.filtered - before.filtered);
    }

    private Counts read() {
        long sent = 0;
        long filtered = 0;
        for (Side side : Side.values()) {
            sent += Long.parseLong(lab.container(side).output("sh", "-c", READ_SENT).strip());
            filtered += packets(lab.host(side).output(NodeRules.IPTABLES, "-nvxL", "FORWARD"));
        }
        return new Counts(sent, filtered);
    }

    /** Sums the counters in the listing of a chain; each packet is in at least one. */
    static long packets(String listing) {
        return COUNTER.matcher(listing)
                .results()
                .mapToLong(counter -> Long.parseLong(counter.group(1)))
                .sum();
    }
}
