package weave.bench;

import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import weave.bench.carrier.Carrier;
import weave.bench.kubernetes.NodeProfile;

/** The option that selects the netfilter rules of all hosts in a run. */
final class HostProfileOption {
    private static final String PLAIN = "plain";
    private static final String KUBERNETES = "kubernetes";

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(
            names = "--host-profile",
            paramLabel = "plain|kubernetes",
            description =
                    "The iptables rules of every host: none, or those of a Kubernetes node"
                            + " (kube-proxy, kubelet, portmap), which also apply to bridged"
                            + " frames. [plain]")
    private String profile = PLAIN;

    /** Returns the carriers on hosts with the selected profile. */
    List<Carrier> apply(List<Carrier> carriers) {
        Options.check(
                command,
                profile.equals(PLAIN) || profile.equals(KUBERNETES),
                "--host-profile: want " + PLAIN + " or " + KUBERNETES + ", got " + profile);
        return profile.equals(PLAIN)
                ? carriers
                : carriers.stream().<Carrier>map(NodeProfile::new).toList();
    }
}
