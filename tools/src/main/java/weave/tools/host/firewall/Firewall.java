package weave.tools.host.firewall;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.Inet4Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import weave.kernel.link.Addresses;
import weave.kernel.link.Link;
import weave.kernel.link.LinkAddress;
import weave.kernel.link.Links;
import weave.kernel.netfilter.RulesetMark;
import weave.linux.LinuxException;
import weave.tools.host.WeaveBridge;
import weave.tools.host.firewall.HostRules.DockerBridge;
import weave.tools.host.firewall.HostRules.ExposedNetwork;

/**
 * Keeps the host's rules as they shall be. Whoever else changes the packet filter is noticed by its
 * mark; only then are the rules read, and mended where they differ. A host without iptables gets
 * them in an nftables table.
 */
public final class Firewall {
    /** About as long as the time between two calls of {@link #look}. */
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

    private static final Logger LOG = System.getLogger("weaved.host");

    private final ReadBudget budget = new ReadBudget(CHECK_INTERVAL);
    private final String bridge;
    private final int controlPort;
    private final String dockerBridge;
    private final int overlayPort;
    private final Supplier<Optional<Iptables>> programs;
    private final Set<String> leftAlone = new HashSet<>();
    private List<ExposedNetwork> exposed = List.of();
    private Supplier<List<String>> callees = List::of;
    private List<String> unmasqueraded = List.of();
    private volatile Iptables iptables;
    private volatile boolean usesNftables;
    private long mark;

    /** Whether to look at the rules whatever the mark says. */
    private boolean isStale = true;

    /** Whether a table from before iptables was installed may be left. */
    private boolean mayHaveNftTable = true;

    private volatile String lastTrouble = "";

    /**
     * @param bridge ours
     * @param controlPort of HTTP on 127.0.0.1, or 0 if it is not served there
     * @param dockerBridge the name that Docker's bridge has if there is one
     * @param overlayPort of the mesh
     */
    public Firewall(String bridge, int controlPort, String dockerBridge, int overlayPort) {
        this(bridge, controlPort, dockerBridge, overlayPort, Iptables::ofHost);
    }

    Firewall(
            String bridge,
            int controlPort,
            String dockerBridge,
            int overlayPort,
            Supplier<Optional<Iptables>> programs) {
        this.bridge = bridge;
        this.controlPort = controlPort;
        this.dockerBridge = dockerBridge;
        this.overlayPort = overlayPort;
        this.programs = programs;
    }

    /** Whether rules can be made here at all. */
    public static boolean isAvailable() {
        return Commands.exist("iptables") || Nftables.isInstalled();
    }

    /** The programs that rules are made with; empty if none were found yet. Any thread may ask. */
    public String description() {
        if (usesNftables) {
            return Nftables.NAME;
        }
        Iptables used = iptables;
        return used == null ? "" : used.toString();
    }

    /**
     * Says which networks the host is in. The rules follow when next looked at, or restored.
     *
     * @param masqueraded networks like {@code 10.32.0.0/12} for which the host stands in
     * @param plain those for which it does not
     */
    public synchronized void expose(Collection<String> masqueraded, Collection<String> plain) {
        List<ExposedNetwork> networks = new ArrayList<>();
        masqueraded.forEach(cidr -> networks.add(new ExposedNetwork(cidr, true)));
        plain.forEach(cidr -> networks.add(new ExposedNetwork(cidr, false)));
        exposed = networks;
        isStale = true;
    }

    /**
     * Has containers of this host see who calls them from outside.
     *
     * @param networks tells at each look which addresses only they can have; it may wait
     */
    public synchronized void showCallersTo(Supplier<List<String>> networks) {
        callees = networks;
        isStale = true;
    }

    /** Looks whether the rules are as they shall be, and mends them; trouble goes to the log. */
    public synchronized void look() {
        try {
            if (isStale || !callees.get().equals(unmasqueraded)) {
                restore();
            } else if (currentMark() != mark && !budget.isExhausted()) {
                budget.spend(this::restore);
            }
            lastTrouble = "";
        } catch (FirewallException | LinuxException e) {
            if (Thread.currentThread().isInterrupted()) {
                return; // the daemon ends
            }
            // Said once, not every few seconds.
            if (!e.getMessage().equals(lastTrouble)) {
                lastTrouble = e.getMessage();
                LOG.log(Level.WARNING, (usesNftables ? "nftables: " : "iptables: ") + lastTrouble);
            }
        }
    }

    private long currentMark() {
        return usesNftables ? RulesetMark.ofNftables() : iptables.mark();
    }

    /** Why the rules could not be set at the last look. Any thread may ask. */
    public Optional<String> trouble() {
        return Optional.of(lastTrouble).filter(trouble -> !trouble.isEmpty());
    }

    /**
     * Takes all rules away, and those that a bridge of another name left whose daemon does not run.
     * If one does run, it keeps its rules and the chains.
     *
     * @return what is left nevertheless, and why, a line each
     * @throws FirewallException if the rules cannot be read
     */
    public synchronized List<String> remove() {
        Optional<Iptables> present = programs.get();
        isStale = true;
        Nftables.remove(new NftTable(NftTable.Kind.HOST, bridge));
        new PublishedPorts(bridge).clear();
        if (present.isEmpty()) {
            return List.of();
        }
        List<WantedTable> unwanted = new ArrayList<>();
        boolean isShared = false;
        for (String other : HostRules.bridges(present.get().save("filter"))) {
            if (!other.equals(bridge) && WeaveBridge.isAtWork(other)) {
                isShared = true;
            } else if (!other.equals(bridge)) {
                unwanted.addAll(
                        new HostRules(other, 0, docker(), overlayPort, exposed, List.of())
                                .unshared());
            }
        }
        unwanted.addAll(isShared ? rules().unshared() : rules().tables());
        return unwanted.stream().flatMap(table -> present.get().tryRemove(table).stream()).toList();
    }

    /**
     * Makes the rules as they shall be, now.
     *
     * @throws FirewallException if that fails
     */
    public synchronized void restore() {
        Optional<Iptables> present = programs.get();
        if (present.isPresent()) {
            restoreWith(present.get());
        } else if (Nftables.isInstalled()) {
            restoreWithNftables();
        } else {
            throw new FirewallException(
                    Nftables.NEITHER_INSTALLED
                            + ": containers reach external networks only if the host's own rules"
                            + " allow it");
        }
    }

    private void restoreWithNftables() {
        boolean isFirst = !usesNftables;
        usesNftables = true;
        mayHaveNftTable = true;
        isStale = true;
        unmasqueraded = callees.get();
        mark = currentMark();
        NftTable table = rules().nftTable();
        boolean isWritten = Nftables.establish(table);
        if (isFirst) {
            LOG.log(Level.INFO, "Firewall rules are managed with " + Nftables.NAME);
        } else if (isWritten) {
            LOG.log(Level.INFO, "nftables: rules set in table " + table);
        }
        isStale = false;
    }

    private void restoreWith(Iptables present) {
        boolean isFirst = iptables == null || usesNftables;
        iptables = present;
        usesNftables = false;
        // What fails from here on is tried again at the next look.
        isStale = true;
        unmasqueraded = callees.get();
        // Asked before the rules are read: a change in between is then looked at once more.
        mark = iptables.mark();
        List<String> mended = new ArrayList<>();
        FirewallException failure = null;
        for (WantedTable table : rules().tables()) {
            try {
                if (restore(table)) {
                    mended.add(table.name());
                }
            } catch (FirewallException e) {
                // The other tables may do.
                failure = table.essential() ? e : failure;
            }
        }
        if (isFirst) {
            LOG.log(Level.INFO, "Firewall rules are managed with " + iptables);
            removeLeftovers();
        } else if (!mended.isEmpty()) {
            LOG.log(Level.INFO, "iptables: rules set in " + String.join(", ", mended));
        }
        if (failure != null) {
            throw failure;
        }
        if (mayHaveNftTable) {
            Nftables.remove(new NftTable(NftTable.Kind.HOST, bridge));
            mayHaveNftTable = false;
        }
        // Who flushes them now would leave what the mark was asked of.
        isStale = !mended.isEmpty();
    }

    private void removeLeftovers() {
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

    /** Whether there was something to do. */
    private boolean restore(WantedTable table) {
        if (leftAlone.contains(table.name())) {
            return false;
        }
        try {
            return iptables.establish(table);
        } catch (UnknownFormException e) {
            // Adding again and again would fill the table.
            leftAlone.add(table.name());
            throw new FirewallException(e.getMessage() + " is no longer maintained");
        }
    }

    private HostRules rules() {
        return new HostRules(bridge, controlPort, docker(), overlayPort, exposed, unmasqueraded);
    }

    private DockerBridge docker() {
        try (Links links = new Links();
                Addresses addresses = new Addresses()) {
            Optional<Link> link = links.byName(dockerBridge);
            if (link.isEmpty()) {
                return null;
            }
            return addresses.of(link.get()).stream()
                    .map(LinkAddress::address)
                    .filter(Inet4Address.class::isInstance)
                    .map(address -> new DockerBridge(dockerBridge, address.getHostAddress()))
                    .findFirst()
                    .orElse(null);
        }
    }
}
