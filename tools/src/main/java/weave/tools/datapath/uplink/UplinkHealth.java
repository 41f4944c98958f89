package weave.tools.datapath.uplink;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import weave.tools.support.Plural;

/** What is wrong with an uplink, for status; each change is logged once. For the control thread. */
final class UplinkHealth {
    private static final Logger LOG = System.getLogger("weaved.uplink");
    private static final String BY_SOCKETS = ": falling back to UDP sockets";

    private final String device;

    /** Why it is not used at the moment; empty if it is. */
    private String outage = "";

    /** Why it loses traffic in a forced mode; empty if it does not. */
    private String loss = "";

    /** Why it has left the last mode; empty if it has not. */
    private String stepDown = "";

    private int stepDowns;
    private List<String> warnings = List.of();

    UplinkHealth(String device) {
        this.device = device;
    }

    /** It is in use. */
    void inUse() {
        if (!outage.isEmpty()) {
            LOG.log(Level.INFO, "Uplink: " + device + " is back");
        }
        outage = "";
    }

    /** It is in use with new sockets. */
    void reopened(UplinkMode mode, int queues) {
        LOG.log(
                Level.INFO,
                "Uplink: " + device + " was reopened, " + mode.text() + ", queues: " + queues);
        outage = "";
    }

    /** The kernel's sockets carry everything. */
    void unused(String why) {
        if (!why.equals(outage)) {
            LOG.log(Level.WARNING, "Uplink: " + why + BY_SOCKETS);
        }
        outage = why;
        loss = "";
        warnings = List.of();
    }

    /** The result of the self-check in a mode that must be kept. */
    void checked(UplinkMode forced, Optional<String> cause) {
        boolean wasLosing = !loss.isEmpty();
        String advice =
                "; --xdp-mode="
                        + forced.word()
                        + " keeps the mode: restart weaved without that flag";
        loss = cause.map(why -> device + " loses traffic: " + why + advice).orElse("");
        if (cause.isPresent() && !wasLosing) {
            LOG.log(Level.WARNING, "Uplink: " + loss);
        } else if (cause.isEmpty() && wasLosing) {
            LOG.log(Level.INFO, "Uplink: " + device + " no longer loses traffic");
        }
    }

    void steppedDown(UplinkMode from, String cause) {
        String to = from.lower().map(UplinkMode::word).orElse("the kernel's sockets");
        stepDown = device + " stepped down from " + from.word() + " to " + to + ": " + cause;
        stepDowns++;
        LOG.log(Level.WARNING, "Uplink: " + stepDown);
    }

    /**
     * Notes what keeps traffic from AF_XDP without losing it.
     *
     * @param isBarePort whether the uplink belongs to a bridge or a bond, and has no address itself
     */
    void inspect(List<UplinkNic> nics, int queuesUnserved, boolean isBarePort) {
        List<String> now = new ArrayList<>();
        if (isBarePort) {
            now.add(
                    device
                            + " is a port of a bridge or a bond and has no address, so the UDP"
                            + " sockets carry all traffic: set --uplink to the interface that has"
                            + " the address");
        }
        for (UplinkNic nic : nics) {
            if (nic.hidesVlan()) {
                String name = nic.link().name();
                now.add(
                        name
                                + " strips VLAN tags, so traffic is received through UDP sockets:"
                                + " run ethtool -K "
                                + name
                                + " rxvlan off");
            }
        }
        if (queuesUnserved > 0) {
            now.add(
                    "no memory is reserved for "
                            + Plural.count(queuesUnserved, "queue")
                            + " of "
                            + device
                            + ", so that traffic is received through UDP sockets: restart weaved"
                            + " with a larger --xdp-memory, or after reducing the queues with"
                            + " ethtool -L");
        }
        for (String warning : now) {
            if (!warnings.contains(warning)) {
                LOG.log(Level.WARNING, "Uplink: " + warning);
            }
        }
        warnings = now;
    }

    /** What it does at the moment. */
    String state() {
        return outage.isEmpty() ? "in use" : "the kernel's sockets carry: " + outage;
    }

    /** All but the {@link #loss}, in one line. */
    Optional<String> trouble() {
        List<String> all = new ArrayList<>();
        if (!stepDown.isEmpty()) {
            all.add(stepDown);
        }
        if (!outage.isEmpty()) {
            all.add(outage + BY_SOCKETS);
        }
        all.addAll(warnings);
        return all.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", all));
    }

    /** Why it loses traffic; empty if it does not. */
    String loss() {
        return loss;
    }

    int stepDowns() {
        return stepDowns;
    }
}
