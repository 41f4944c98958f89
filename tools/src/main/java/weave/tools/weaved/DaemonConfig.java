package weave.tools.weaved;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.FlagGroup;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.datapath.DatapathConfig;
import weave.tools.datapath.DatapathOptions;
import weave.tools.datapath.TuningOptions;
import weave.tools.dns.DnsConfig;
import weave.tools.dns.DnsOptions;
import weave.tools.host.firewall.IpFamily;
import weave.tools.ipam.IpamOptions;
import weave.tools.ipam.IpamSettings;
import weave.tools.kubernetes.api.ApiClient;
import weave.tools.kubernetes.setup.PodNetwork;
import weave.tools.mesh.diagnosis.OverlayMtu;

/** The validated command line: the shared settings, and those of every {@link FlagGroup}. */
public final class DaemonConfig {
    private final NodeConfig node;
    private final Map<Class<?>, Object> settings = new HashMap<>();
    private final PodNetwork.Choice podNetwork;
    private final Optional<ApiClient> api;

    /**
     * @throws weave.tools.daemon.config.UsageException if a flag is invalid
     */
    DaemonConfig(NodeConfig node, Collection<CommandSpec> mixins, Environment environment) {
        this.node = node;
        this.podNetwork = PodNetwork.Choice.none();
        this.api = Optional.empty();
        for (CommandSpec mixin : mixins) {
            if (mixin.userObject() instanceof FlagGroup<?> group) {
                settings.put(group.getClass(), group.settings(node, environment));
            }
        }
    }

    private DaemonConfig(
            DaemonConfig other, Optional<ApiClient> api, PodNetwork.Choice podNetwork) {
        this.api = api;
        this.node = other.node;
        this.podNetwork = podNetwork;
        settings.putAll(other.settings);
    }

    DaemonConfig with(Optional<ApiClient> client, PodNetwork.Choice choice) {
        return new DaemonConfig(this, client, choice);
    }

    /** The client for the cluster's API server; present once {@link ClusterFlags} has chosen. */
    Optional<ApiClient> api() {
        return api;
    }

    /** The origin of the IPv6 flags, if a cluster supplies them. */
    PodNetwork.Choice podNetwork() {
        return podNetwork;
    }

    public NodeConfig node() {
        return node;
    }

    /** The settings of a group that is a mixin of {@link WeavedOptions}. */
    @SuppressWarnings("unchecked") // The constructor stores each group's own result.
    public <S> S of(Class<? extends FlagGroup<S>> group) {
        if (!settings.containsKey(group)) {
            throw new IllegalArgumentException(group + " is not a mixin of WeavedOptions");
        }
        return (S) settings.get(group);
    }

    OverlayMtu overlayMtu(int bytes) {
        boolean hasIpv6 = of(IpamOptions.class).flatMap(ipam -> ipam.ipv6().prefix()).isPresent();
        return new OverlayMtu(bytes, hasIpv6);
    }

    DnsConfig dns() {
        DnsConfig dns = of(DnsOptions.class);
        return of(IpamOptions.class)
                .flatMap(ipam -> ipam.ipv6().mapping(ipam.range()))
                .filter(_ -> IpFamily.IPV6.isInKernel())
                .map(mapping -> dns.servingIpv6(mapping.block()))
                .orElse(dns);
    }

    Optional<DnsConfig> enabledDns() {
        return Optional.of(dns()).filter(DnsConfig::enabled);
    }

    boolean showsCallers() {
        return of(IpamOptions.class).filter(IpamSettings::showsCallers).isPresent();
    }

    DatapathConfig datapath() {
        return new DatapathConfig(
                node,
                of(DatapathOptions.class),
                of(TuningOptions.class),
                of(IpamOptions.class).map(IpamSettings::range),
                node::mtu);
    }
}
