package weave.tools.weaved;

import java.util.Optional;
import java.util.Set;
import weave.gossip.mesh.NettyControlLoop;
import weave.gossip.store.StateStore;
import weave.tools.cni.CniOptions;
import weave.tools.cni.CniService;
import weave.tools.cni.CniSetupOptions;
import weave.tools.cni.DnsListener;
import weave.tools.daemon.Services;
import weave.tools.dns.DnsConfig;
import weave.tools.dns.DnsService;
import weave.tools.docker.DockerMonitor;
import weave.tools.docker.autoattach.AutoAttachOptions;
import weave.tools.docker.autoattach.AutoAttachService;
import weave.tools.docker.plugin.PluginOptions;
import weave.tools.docker.plugin.PluginService;
import weave.tools.docker.plugin.PluginSettings;
import weave.tools.docker.proxy.ProxyOptions;
import weave.tools.docker.proxy.ProxyService;
import weave.tools.firewalls.FirewallOptions;
import weave.tools.firewalls.FirewallService;
import weave.tools.firewalls.Ipv6FirewallService;
import weave.tools.host.BridgeWatch;
import weave.tools.host.monitor.HostMonitor;
import weave.tools.ipam.IpamOptions;
import weave.tools.ipam.IpamSettings;
import weave.tools.routing.HostRoutesService;
import weave.tools.workload.AttachService;
import weave.tools.workload.LocalSwitch;
import weave.tools.workload.PortReconciler;
import weave.tools.workload.addressing.AddressPool;
import weave.tools.workload.addressing.NameRegistry;
import weave.tools.workload.registry.EndpointListener;
import weave.tools.workload.registry.WorkloadRegistry;

/**
 * Creates the services that attach containers to the switch: {@code weave attach}, CNI, and
 * Docker's plugin, labels and proxy.
 */
record ContainerServices(
        DaemonConfig config,
        LocalSwitch target,
        StateStore store,
        NettyControlLoop loop,
        Optional<DockerMonitor> monitor,
        AddressPool pool,
        Optional<DnsService> dns,
        WorkloadRegistry workloads,
        PortReconciler ports) {
    /** Returns the service that the others build on. */
    Optional<AttachService> addTo(Services services, Optional<BridgeWatch> watch) {
        var attach = services.require("containers", () -> Optional.of(attach(watch)));
        services.add(FirewallService.NAME, this::hostFirewall);
        services.add(Ipv6FirewallService.NAME, this::ipv6Firewall);
        services.add(HostRoutesService.NAME, this::hostRoutes);
        services.add("cni", () -> attach.map(this::cni));
        services.add("plugin", this::plugin);
        var autoAttach = services.add("docker", () -> attach.flatMap(this::autoAttach));
        services.add("proxy", () -> autoAttach.flatMap(this::proxy));
        return attach;
    }

    private AttachService attach(Optional<BridgeWatch> watch) {
        NameRegistry names = dns.map(DnsService::registry).orElse(NameRegistry.none());
        return new AttachService(
                config.node(),
                target,
                watch,
                config.showsCallers(),
                store,
                monitor,
                pool,
                names,
                workloads,
                ports);
    }

    private FirewallService.Settings firewallSettings() {
        return new FirewallService.Settings(
                config.node(),
                config.of(FirewallOptions.class),
                dnsPort(),
                config.of(IpamOptions.class).map(IpamSettings::range),
                config.dns().ipv6Block());
    }

    private Optional<FirewallService> hostFirewall() {
        return target.host() instanceof HostMonitor host
                ? Optional.of(new FirewallService(firewallSettings(), host, target.firewall()))
                : Optional.empty();
    }

    private Optional<Ipv6FirewallService> ipv6Firewall() {
        return target.host() instanceof HostMonitor host && config.dns().ipv6Block().isPresent()
                ? Optional.of(new Ipv6FirewallService(firewallSettings(), host, target.firewall()))
                : Optional.empty();
    }

    private Optional<HostRoutesService> hostRoutes() {
        return Optional.of(new HostRoutesService(config.node(), dnsPort(), workloads));
    }

    private int dnsPort() {
        return config.dns().enabled() ? config.dns().address().getPort() : 0;
    }

    private CniService cni(AttachService attach) {
        return new CniService(
                config.of(CniOptions.class),
                config.of(CniSetupOptions.class),
                config.podNetwork().settled(),
                config.node().isKubernetesNode(),
                target,
                ports,
                store,
                attach.exposures(),
                pool,
                workloads,
                () ->
                        dns.flatMap(DnsService::listenAddress)
                                .map(address -> new DnsListener(address, config.dns().domain())));
    }

    private Optional<PluginService> plugin() {
        return config.of(PluginOptions.class)
                .map(settings ->
                        new PluginService(
                                settings,
                                target,
                                config.node().dockerBridge(),
                                store,
                                loop,
                                monitor,
                                pool,
                                workloads,
                                dns.map(DnsService::endpoints).orElse(EndpointListener.NONE)));
    }

    private Optional<AutoAttachService> autoAttach(AttachService attach) {
        return AutoAttachService.of(
                config.of(AutoAttachOptions.class),
                config.of(ProxyOptions.class),
                config.node().databasePrefix(),
                monitor,
                attach.attacher(),
                workloads,
                config.enabledDns().map(DnsConfig::domain),
                () -> dns.flatMap(DnsService::addressForContainers),
                config.of(PluginOptions.class).map(PluginSettings::drivers).orElse(Set.of()));
    }

    private Optional<ProxyService> proxy(AutoAttachService autoAttach) {
        return config.of(ProxyOptions.class)
                .flatMap(settings ->
                        autoAttach
                                .interceptor()
                                .map(calls ->
                                        new ProxyService(settings, config.node().docker(), calls)));
    }
}
