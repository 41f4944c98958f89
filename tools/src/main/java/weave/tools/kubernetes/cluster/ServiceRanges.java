package weave.tools.kubernetes.cluster;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import weave.core.policy.AddressPrefix;
import weave.tools.kubernetes.api.ApiClient;
import weave.tools.kubernetes.setup.KubeadmNetworking;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;

/**
 * The service addresses that a domain name must not allow, besides the frontends: kubeadm's {@code
 * serviceSubnet}, which is read once, and the ClusterIPs of services that kube-proxy ignores.
 */
final class ServiceRanges implements AutoCloseable {
    private final ApiClient api;
    private final ClusterServices services;
    private final Runnable changed;
    private final Task reader = new Task("service subnet", this::read).untilSuccess().quiet();
    private volatile List<AddressPrefix> subnets = List.of();

    ServiceRanges(ApiClient api, ClusterServices services, Runnable changed) {
        this.api = api;
        this.services = services;
        this.changed = changed;
    }

    void start(Scheduler scheduler) {
        scheduler.start(reader);
    }

    private void read() throws IOException {
        subnets = KubeadmNetworking.read(api).serviceRanges();
        if (!subnets.isEmpty()) {
            changed.run();
        }
    }

    List<AddressPrefix> all() {
        List<AddressPrefix> known = subnets;
        Stream<AddressPrefix> unserved =
                services.list().stream()
                        .map(ClusterService::frontend)
                        .filter(ServiceFrontend::hasOtherProxy)
                        .flatMap(frontend -> frontend.clusterIps().stream())
                        .filter(one -> known.stream().noneMatch(subnet -> subnet.contains(one)));
        return Stream.concat(known.stream(), unserved).toList();
    }

    @Override
    public void close() {
        reader.cancel();
    }
}
