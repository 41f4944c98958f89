package weave.tools.host.firewall;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.Inet4Address;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import weave.kernel.link.Link;
import weave.kernel.link.LinkAddress;
import weave.tools.host.WeaveBridge;
import weave.tools.host.firewall.HostRules.DockerBridge;
import weave.tools.host.firewall.HostRules.ExposedNetwork;
import weave.tools.host.monitor.HostSnapshot;
import weave.tools.host.monitor.HostState;

/**
 * Declares the {@link HostRules} of one IP family. Declarations never wait for iptables.
 *
 * <p>The mesh listens in both families, whichever the containers use. So while they have no IPv6,
 * that family still gets the rules that block Docker's bridge from the mesh ports, and no others.
 */
final class FamilyFirewall {

    private static final Logger LOG = System.getLogger("weaved.host");

    private final ReadBudget budget = new ReadBudget(Firewall.INTERVAL);
    private final HostState host;
    private final IpFamily family;
    private final String bridge;
    private final int controlPort;
    private final String dockerBridge;
    private final int overlayPort;
    private final RuleKeeper keeper;
    private volatile List<ExposedNetwork> exposed = List.of();
    private volatile Supplier<List<String>> callees = List::of;

    private volatile boolean servesContainers;

    /**
     * @param bridge ours
     * @param controlPort of HTTP on 127.0.0.1, or 0 if it is not served there
     * @param dockerBridge the name that Docker's bridge has if there is one
     * @param overlayPort of the mesh
     */
    FamilyFirewall(
            HostState host,
            IpFamily family,
            String bridge,
            int controlPort,
            String dockerBridge,
            int overlayPort,
            Supplier<Optional<Iptables>> programs) {
        this.host = host;
        this.family = family;
        this.bridge = bridge;
        this.controlPort = controlPort;
        this.dockerBridge = dockerBridge;
        this.overlayPort = overlayPort;
        this.keeper = new RuleKeeper(host, NftTable.Kind.HOST, family, bridge, programs);
        this.servesContainers = family == IpFamily.IPV4;
    }

    /** Maintains all rules from now on, because containers use this family. */
    void serveContainers() {
        servesContainers = true;
    }

    boolean servesContainers() {
        return servesContainers;
    }

    /** The programs that rules are made with; empty if none were found yet. Any thread may ask. */
    String description() {
        return keeper.description();
    }

    boolean replacesIptables() {
        return keeper.replacesIptables();
    }

    /**
     * Says which networks the host is in. The rules follow when next looked at, or restored.
     *
     * @param masqueraded networks like {@code 10.32.0.0/12} for which the host stands in
     * @param plain those for which it does not
     */
    void expose(Collection<String> masqueraded, Collection<String> plain) {
        List<ExposedNetwork> networks = new ArrayList<>();
        family.select(masqueraded).forEach(cidr -> networks.add(new ExposedNetwork(cidr, true)));
        family.select(plain).forEach(cidr -> networks.add(new ExposedNetwork(cidr, false)));
        exposed = networks;
    }

    /**
     * Has containers of this host see who calls them from outside.
     *
     * @param networks tells at each look which addresses only they can have; it may wait
     */
    void showCallersTo(Supplier<List<String>> networks) {
        callees = () -> family.select(networks.get());
    }

    /** Repairs the rules if they may differ. A failure is logged, and kept as the trouble. */
    synchronized void look() {
        keeper.attempt(Level.WARNING, keeper::name, this::repair);
    }

    private void repair() {
        if (servesContainers || findDocker() != null) {
            RuleSet wanted = wanted();
            if (!keeper.hasVerified(wanted)) {
                restore();
            } else if (keeper.isOutdated(wanted) && !budget.isExhausted()) {
                budget.spend(this::restore);
            }
        }
    }

    /** Why the rules could not be set at the last look. Any thread may ask. */
    Optional<String> trouble() {
        return keeper.trouble();
    }

    /**
     * Takes all rules away, and those that a bridge of another name left whose daemon does not run.
     * If one does run, it keeps its rules and the chains.
     *
     * @return what is left nevertheless, and why, a line each
     * @throws FirewallException if the rules cannot be read
     */
    synchronized List<String> remove() {
        return keeper.remove(this::removeFrom);
    }

    private List<String> removeFrom(Iptables iptables) {
        // The IPv6 rules name no address, so they can be found after Docker's bridge is gone.
        DockerBridge docker =
                family == IpFamily.IPV6 ? new DockerBridge(dockerBridge, "") : findDocker();
        HostRules own = rules(docker);
        if (family == IpFamily.IPV6 && !hasOurChains(iptables)) {
            return isSupported(iptables) ? iptables.tryRemove(own.inputTable()) : List.of();
        }
        List<WantedTable> unwanted = new ArrayList<>();
        boolean isShared = false;
        for (String other : HostRules.bridges(iptables.save("filter"))) {
            if (!other.equals(bridge) && WeaveBridge.isAtWork(other)) {
                isShared = true;
            } else if (!other.equals(bridge)) {
                unwanted.addAll(
                        new HostRules(other, 0, docker, overlayPort, exposed, List.of(), family)
                                .unshared());
            }
        }
        unwanted.addAll(isShared ? own.unshared() : own.tables());
        return unwanted.stream().flatMap(table -> iptables.tryRemove(table).stream()).toList();
    }

    /**
     * Makes the rules as they shall be, now.
     *
     * @throws FirewallException if that fails
     */
    synchronized void restore() {
        if (!RuleKeeper.isInstalled()) {
            throw new FirewallException(
                    "neither iptables nor nft is installed: containers reach external networks only"
                            + " if the host's own rules allow it");
        }
        boolean isFirst = keeper.select();
        try {
            List<String> written = keeper.write(wanted());
            if (!isFirst && !written.isEmpty()) {
                LOG.log(Level.INFO, keeper.name() + ": rules set in " + String.join(", ", written));
            }
        } finally {
            if (isFirst && family == IpFamily.IPV4) {
                LOG.log(Level.INFO, "Firewall rules are managed with " + keeper.description());
                keeper.iptables().ifPresent(this::removeLeftovers);
            }
        }
        keeper.dropObsolete();
    }

    private static boolean isSupported(Iptables iptables) {
        try {
            iptables.save("filter");
            return true;
        } catch (FirewallException unsupported) {
            return false;
        }
    }

    /** A kernel may lack ip6tables or its nat table; a host without our rules needs neither. */
    private static boolean hasOurChains(Iptables iptables) {
        try {
            return HostRules.isInstalled(iptables.save("filter"))
                    || HostRules.isInstalled(iptables.save("nat"));
        } catch (FirewallException unsupported) {
            return false;
        }
    }

    private void removeLeftovers(Iptables iptables) {
        try {
            if (new PolicyLeftovers(iptables, bridge).remove()) {
                LOG.log(Level.INFO, "iptables: removed the rules of Weave Net's policies");
            }
        } catch (FirewallException refused) {
            LOG.log(
                    Level.WARNING,
                    "iptables: cannot remove the rules of Weave Net's policies: "
                            + refused.getMessage());
        }
    }

    private RuleSet wanted() {
        HostRules all = rules(findDocker());
        return servesContainers ? all : new HostRules.InputOnly(all);
    }

    private HostRules rules(DockerBridge docker) {
        return new HostRules(
                bridge, controlPort, docker, overlayPort, exposed, callees.get(), family);
    }

    private DockerBridge findDocker() {
        HostSnapshot now = host.snapshot();
        Optional<Link> link = now.link(dockerBridge);
        if (link.isEmpty()) {
            return null;
        }
        if (family == IpFamily.IPV6) {
            return new DockerBridge(dockerBridge, "");
        }
        return now.addressesOf(link.get()).stream()
                .map(LinkAddress::address)
                .filter(Inet4Address.class::isInstance)
                .map(address -> new DockerBridge(dockerBridge, address.getHostAddress()))
                .findFirst()
                .orElse(null);
    }
}
