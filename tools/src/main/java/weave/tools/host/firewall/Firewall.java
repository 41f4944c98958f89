package weave.tools.host.firewall;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import weave.tools.host.monitor.HostState;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;

/**
 * The host's firewall, to which features declare exposed networks and published ports. Its task
 * repairs their rules in both IP families. Thread-safe.
 */
public final class Firewall implements AutoCloseable {
    /** The kernel announces no change of iptables-legacy or of sysctls, so they are polled. */
    static final Duration INTERVAL = Duration.ofSeconds(5);

    private final Task task = new Task("firewall", this::repair).every(INTERVAL);
    private final PublishedPorts publishedPorts;
    private final FamilyFirewall ipv4;
    private final FamilyFirewall ipv6;
    private final Ipv6Forwarding forwarding;
    private volatile boolean exposesIpv6;

    /**
     * @param bridge ours
     * @param controlPort of HTTP on 127.0.0.1, or 0 if it is not served there
     * @param dockerBridge the name that Docker's bridge has if there is one
     * @param overlayPort of the mesh
     */
    public Firewall(
            HostState host, String bridge, int controlPort, String dockerBridge, int overlayPort) {
        this(host, bridge, controlPort, dockerBridge, overlayPort, Iptables::ofHost);
    }

    Firewall(
            HostState host,
            String bridge,
            int controlPort,
            String dockerBridge,
            int overlayPort,
            Supplier<Optional<Iptables>> programs) {
        publishedPorts = new PublishedPorts(host, bridge, programs);
        ipv4 =
                new FamilyFirewall(
                        host,
                        IpFamily.IPV4,
                        bridge,
                        controlPort,
                        dockerBridge,
                        overlayPort,
                        programs);
        ipv6 =
                new FamilyFirewall(
                        host, IpFamily.IPV6, bridge, 0, dockerBridge, overlayPort, programs);
        forwarding = new Ipv6Forwarding(host, new ContainerBridges(bridge, dockerBridge));
    }

    /**
     * Starts the repairs. Declare the saved exposures first, or their rules are removed.
     *
     * @return the task, whose first run writes the rules
     */
    public Task begin(Scheduler scheduler) {
        scheduler.start(task);
        return task;
    }

    private void repair() {
        look();
        publishedPorts.maintain();
        task.failIf(trouble().or(publishedPorts::failure));
    }

    /** Does not wait for the next poll, because another program may have flushed the rules. */
    public void repairSoon() {
        task.trigger();
    }

    public PublishedPorts publishedPorts() {
        return publishedPorts;
    }

    /** Whether iptables or nft is installed. */
    public static boolean isAvailable() {
        return RuleKeeper.isInstalled();
    }

    /** The programs that write the rules; empty if none were found yet. Does not block. */
    public String description() {
        return ipv4.description();
    }

    /** Whether nft is used because iptables lacks kernel modules. Does not block. */
    public boolean replacesIptables() {
        return ipv4.replacesIptables();
    }

    /**
     * Maintains the containers' rules for IPv6 too. Bridged frames need them even if no network is
     * exposed, because Docker sets the policy of FORWARD to DROP.
     */
    public void enableIpv6() {
        if (IpFamily.IPV6.isInKernel()) {
            ipv6.serveContainers();
        }
    }

    /**
     * Sets the networks of both families in which the host has an address, such as {@code
     * 10.32.0.0/12}. The next {@link #look} or {@link #restore} applies them.
     */
    public void expose(Collection<String> masqueraded, Collection<String> plain) {
        ipv4.expose(masqueraded, plain);
        ipv6.expose(masqueraded, plain);
        exposesIpv6 =
                !IpFamily.IPV6.select(masqueraded).isEmpty()
                        || !IpFamily.IPV6.select(plain).isEmpty();
        if (exposesIpv6) {
            enableIpv6();
        }
    }

    /**
     * Exempts external traffic to this host's containers from masquerading.
     *
     * @param networks supplies the networks that only they can be in; it may block
     */
    public void showCallersTo(Supplier<List<String>> networks) {
        ipv4.showCallersTo(networks);
        ipv6.showCallersTo(networks);
    }

    /** Restores the rules if any rule of the host has changed, and logs a failure. */
    public void look() {
        ipv4.look();
        lookAtIpv6();
        forwarding.update(exposesIpv6);
    }

    private void lookAtIpv6() {
        if (IpFamily.IPV6.isInKernel() && isAvailable()) {
            ipv6.look();
        }
    }

    /** Why the last {@link #look} failed. Does not block. */
    public Optional<String> trouble() {
        return ipv4.trouble().or(ipv6::trouble);
    }

    /** Why IPv6 forwarding is off although containers need it. Does not block. */
    public Optional<String> forwardingTrouble() {
        return forwarding.trouble();
    }

    /**
     * Writes the rules now. While containers have no IPv6, a failure in that family is only a
     * {@link #trouble}.
     *
     * @throws FirewallException if that fails
     */
    public void restore() {
        ipv4.restore();
        if (ipv6.servesContainers()) {
            ipv6.restore();
        } else {
            lookAtIpv6();
        }
        forwarding.update(exposesIpv6);
    }

    /**
     * Removes all rules, also those of another bridge whose daemon does not run. A running daemon
     * keeps its rules and the chains.
     *
     * @return what is left, and why, a line each
     * @throws FirewallException if the rules cannot be read
     */
    public List<String> remove() {
        publishedPorts.clear();
        List<String> left = new ArrayList<>(ipv4.remove());
        if (IpFamily.IPV6.isInKernel()) {
            left.addAll(ipv6.remove());
        }
        return left;
    }

    /** Stops the repairs, and leaves the rules. */
    @Override
    public void close() {
        task.close();
    }
}
