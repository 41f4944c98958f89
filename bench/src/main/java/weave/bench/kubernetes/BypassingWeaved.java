package weave.bench.kubernetes;

import java.time.Duration;
import java.util.List;
import weave.bench.carrier.Carrier;
import weave.bench.carrier.Ends;
import weave.bench.carrier.WeavedStatus;
import weave.bench.lab.BenchException;
import weave.bench.lab.Lab;
import weave.bench.lab.Patience;
import weave.bench.lab.Side;
import weave.bench.traffic.ServiceProbe;

/** Runs weaved on nodes, and fails unless the containers' connections bypass netfilter. */
public final class BypassingWeaved implements Carrier {
    private static final Duration TRIAL = Duration.ofMillis(200);

    /** Fewer could all cross the bridge within the check's tolerance. */
    private static final long TRIAL_PACKETS_MIN = 100;

    private final Carrier weaved;
    private Lab lab;
    private BypassCheck check;

    /**
     * @param weaved starts weaved on hosts with a node's rules
     */
    public BypassingWeaved(Carrier weaved) {
        this.weaved = weaved;
    }

    @Override
    public String name() {
        return weaved.name();
    }

    @Override
    public List<String> programs() {
        return weaved.programs();
    }

    @Override
    public String version() {
        return weaved.version();
    }

    @Override
    public Ends up(Lab lab) {
        this.lab = lab;
        Ends ends = weaved.up(lab);
        ends.awaitReply(name(), Patience.SOON);
        check = new BypassCheck(lab);
        ServiceProbe trial = new ServiceProbe(TRIAL);
        Patience.until(
                Patience.SOON,
                () -> name() + ": " + failure(),
                () -> {
                    connect(trial, ends);
                    BypassCheck.Counts counts = check.next();
                    return counts.sent() >= TRIAL_PACKETS_MIN && counts.isBypassed();
                });
        return ends;
    }

    private void connect(ServiceProbe trial, Ends ends) {
        try {
            trial.connect(ends);
        } catch (BenchException e) {
            throw new BenchException(name() + ": " + e.getMessage());
        }
    }

    @Override
    public void verifyPath() {
        if (!check.next().isBypassed()) {
            throw new BenchException("measurement discarded: " + failure());
        }
        ConntrackLimit.check(lab);
        weaved.verifyPath();
    }

    private String failure() {
        return "connections do not bypass netfilter; weave status dataplane has: "
                + WeavedStatus.bridgeBypass(lab.host(Side.LEFT));
    }
}
