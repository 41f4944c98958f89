package weave.tools.weaved;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import weave.tools.daemon.NodeState;
import weave.tools.daemon.config.Environment;
import weave.tools.host.firewall.IpFamily;
import weave.tools.ipam.IpamOptions;
import weave.tools.ipam.IpamSettings;
import weave.tools.kubernetes.api.ApiClient;
import weave.tools.kubernetes.setup.ClusterSafeguards;
import weave.tools.kubernetes.setup.KubernetesOptions;
import weave.tools.kubernetes.setup.KubernetesSettings;
import weave.tools.kubernetes.setup.PodNetwork;
import weave.tools.kubernetes.setup.Safeguards;
import weave.tools.support.task.Scheduler;

/** Adds the flags that a Kubernetes cluster supplies to those of the command line. */
final class ClusterFlags {
    private final Scheduler scheduler;
    private final Optional<ApiClient> api;
    private final Flags given;
    private final DaemonConfig givenConfig;
    private final List<String> arguments;
    private final Optional<ClusterSafeguards> safeguards;
    private final Optional<PodNetwork> pods;

    /**
     * The settings for one run of the node.
     *
     * @param outdated completes if they are provisional and the cluster turns out to differ
     */
    record Choice(Flags flags, DaemonConfig config, CompletableFuture<Void> outdated) {}

    ClusterFlags(Scheduler scheduler, DaemonConfig config, Flags given, List<String> arguments)
            throws IOException {
        this.scheduler = scheduler;
        this.given = given;
        this.givenConfig = config;
        this.arguments = arguments;
        this.api = config.of(KubernetesOptions.class).map(KubernetesSettings::newClient);
        this.safeguards =
                config.of(KubernetesOptions.class)
                        .flatMap(cluster ->
                                ClusterSafeguards.of(api.orElseThrow(), cluster, config.node()));
        // An empty value counts too: it turns IPv6 off.
        boolean hasPrefix =
                arguments.stream().anyMatch(one -> one.startsWith(PodNetwork.PREFIX_FLAG));
        this.pods = hasPrefix ? Optional.empty() : podNetwork(config);
    }

    private Optional<PodNetwork> podNetwork(DaemonConfig config) throws IOException {
        Optional<IpamSettings> ipam = config.of(IpamOptions.class);
        if (api.isEmpty() || ipam.isEmpty() || !IpFamily.IPV6.isInKernel()) {
            return Optional.empty();
        }
        return Optional.of(
                new PodNetwork(
                        scheduler,
                        api.get(),
                        ipam.get().range(),
                        NodeState.look(config.node().databasePrefix())));
    }

    Optional<ApiClient> api() {
        return api;
    }

    /** The last of a repeated flag counts, so the operator's override the cluster's. */
    Choice choose(Environment environment) {
        ClusterSafeguards.Choice recorded =
                safeguards.isEmpty()
                        ? new ClusterSafeguards.Choice(List.of(), new CompletableFuture<>())
                        : safeguards.get().choose(scheduler);
        PodNetwork.Choice network = pods.isEmpty() ? PodNetwork.Choice.none() : pods.get().choose();
        List<String> all = new ArrayList<>(recorded.flags());
        if (environment.variable("WEAVE_MTU") != null) {
            // A flag would override the operator's variable.
            all.remove(Safeguards.AUTOMATIC_MTU);
        }
        all.addAll(network.flags());
        all.addAll(arguments);
        boolean isSame = all.equals(arguments);
        Flags flags = isSame ? given : Flags.parse(all.toArray(String[]::new));
        return new Choice(
                flags,
                (isSame ? givenConfig : flags.config(environment)).with(api, network),
                recorded.outdated().runAfterEither(network.outdated(), () -> {}));
    }
}
