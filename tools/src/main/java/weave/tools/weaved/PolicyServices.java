package weave.tools.weaved;

import java.util.Optional;
import weave.gossip.mesh.ControlLoop;
import weave.gossip.mesh.MeshRouter;
import weave.gossip.store.StateStore;
import weave.tools.daemon.Services;
import weave.tools.datapath.EndpointService;
import weave.tools.dns.DnsService;
import weave.tools.kubernetes.cluster.ClusterWatches;
import weave.tools.mesh.hosts.HostService;
import weave.tools.policy.PolicyOptions;
import weave.tools.policy.PolicyService;
import weave.tools.policy.PolicySettings;
import weave.tools.policy.network.EnforcedFile;
import weave.tools.policy.network.NetworkPolicyService;
import weave.tools.policy.source.HostGroups;
import weave.tools.support.task.Scheduler;
import weave.tools.workload.registry.DirectoryService;
import weave.tools.workload.registry.WorkloadRegistry;

/**
 * Creates the services that enforce policy, and that serve the network's policy.
 *
 * @param mesh has not started yet
 */
record PolicyServices(
        DaemonConfig config,
        StateStore store,
        HostService hosts,
        Optional<ClusterWatches> cluster,
        MeshRouter mesh,
        ControlLoop loop,
        WorkloadRegistry workloads) {

    /** Returns the service that enforces; empty if policy is off. */
    Optional<PolicyService> addTo(
            Services services,
            Scheduler scheduler,
            EndpointService programs,
            Optional<DirectoryService> directory,
            Optional<DnsService> dns) {
        PolicySettings settings = config.of(PolicyOptions.class);
        PolicySources sources = new PolicySources(config, store, hosts, cluster);
        Optional<PolicyService> policy =
                services.require(
                        "policy",
                        () -> {
                            workloads.protectIdentities(settings.isOn(), store);
                            return PolicyService.of(
                                    settings,
                                    config.node(),
                                    programs,
                                    sources.own(mesh, loop),
                                    () -> sources.cluster(workloads),
                                    sources::nodePods,
                                    () -> sources.nodes(config.showsCallers()),
                                    sources.addresses(workloads, dns.map(DnsService::listeners)),
                                    () -> directory.orElseThrow().askPeers(mesh),
                                    () -> HostGroups.following(mesh.membership(), mesh.name()),
                                    workloads,
                                    loop);
                        });
        policy.ifPresent(sources::warnAbout);
        services.add(
                NetworkPolicyService.NAME,
                () ->
                        Optional.of(
                                new NetworkPolicyService(
                                        mesh,
                                        loop,
                                        scheduler,
                                        new EnforcedFile(config.node().databasePrefix()),
                                        policy.flatMap(PolicyService::ownSource),
                                        () -> policy.flatMap(PolicyService::trouble))));
        return policy;
    }
}
