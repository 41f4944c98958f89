package weave.bench.kubernetes;

import java.util.List;
import java.util.stream.Stream;
import weave.bench.carrier.Carrier;
import weave.bench.carrier.Ends;
import weave.bench.lab.Lab;

/** Runs any carrier on hosts that have a Kubernetes node's rules, with two services. */
public record NodeProfile(String name, Carrier carrier) implements Carrier {
    private static final int SERVICES = 2;

    /** Keeps the carrier's name. */
    public NodeProfile(Carrier carrier) {
        this(carrier.name(), carrier);
    }

    /** Whether the kernel module br_netfilter is loaded, without which no node can be set up. */
    public static boolean isSupported() {
        return NodeRules.hasBridgeNetfilter();
    }

    @Override
    public List<String> programs() {
        return Stream.concat(carrier.programs().stream(), NodeRules.PROGRAMS.stream()).toList();
    }

    @Override
    public String version() {
        return carrier.version() + ", with a Kubernetes node's rules";
    }

    @Override
    public boolean needsWarmUp() {
        return carrier.needsWarmUp();
    }

    @Override
    public Ends up(Lab lab) {
        NodeRules.install(lab, Services.of(SERVICES));
        return carrier.up(lab);
    }

    @Override
    public void verifyPath() {
        carrier.verifyPath();
    }
}
