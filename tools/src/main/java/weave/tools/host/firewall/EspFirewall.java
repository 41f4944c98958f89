package weave.tools.host.firewall;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import weave.core.fastdp.EspException;
import weave.kernel.odp.Flow;
import weave.kernel.xfrm.EspRules;
import weave.linux.LinuxException;

/**
 * Keeps the rules about encrypted VXLAN as they shall be, by iptables, or by nft on a host that has
 * no iptables when the daemon starts. One thread.
 */
public final class EspFirewall implements EspRules {
    private static final Logger LOG = System.getLogger("weaved.fastdp");

    private final String bridge;
    private final Backend backend;
    private EspRuleSet rules;

    /** The listing of a predecessor's nftables table. */
    private String leftInNftables = "";

    /** Whether to look at the rules whatever the mark says. */
    private boolean isStale;

    private boolean keepsPredecessors = true;
    private volatile String lastTrouble = "";

    /**
     * @param bridge whose rules
     */
    public EspFirewall(String bridge) {
        this(bridge, Iptables::ofHost);
    }

    EspFirewall(String bridge, Supplier<Optional<Iptables>> programs) {
        this.bridge = bridge;
        this.backend = new Backend(NftTable.Kind.ESP, bridge, programs);
    }

    @Override
    public void set(Collection<Flow> flows) throws EspException {
        try {
            if (rules == null) {
                begin();
            }
            rules = new EspRuleSet(bridge, List.copyOf(flows), rules.left());
            restore();
            lastTrouble = "";
        } catch (FirewallException | LinuxException refused) {
            throw new EspException(backend.name() + ": " + refused.getMessage());
        }
    }

    /** What predecessors have made stays until {@link #dropPredecessors()}. */
    private void begin() {
        backend.select();
        Map<String, List<String>> left = new LinkedHashMap<>();
        Optional<Iptables> iptables = backend.iptables();
        if (iptables.isPresent()) {
            for (String table : EspRuleSet.TABLES) {
                left.putAll(EspRuleSet.leftIn(table, iptables.get().save(table), bridge));
            }
        }
        leftInNftables = backend.nftListing();
        rules = new EspRuleSet(bridge, List.of(), left);
    }

    private void restore() {
        isStale = true;
        backend.recordMark();
        List<String> written =
                backend.establish(
                        () -> NftEspRules.table(bridge, rules.flows(), leftInNftables),
                        iptables -> iptables.establishAll(rules.tables()));
        if (!keepsPredecessors) {
            backend.dropObsoleteTable();
        }
        // Who flushes them now would leave what the mark was asked of.
        isStale = !written.isEmpty();
    }

    @Override
    public void dropPredecessors() {
        rules = new EspRuleSet(bridge, rules.flows(), Map.of());
        leftInNftables = "";
        keepsPredecessors = false;
        tryRestore();
    }

    @Override
    public void look() {
        try {
            if (!isStale && !backend.hasChanged()) {
                lastTrouble = "";
                return;
            }
        } catch (LinuxException refused) {
            say(refused.getMessage());
            return;
        }
        tryRestore();
    }

    private void tryRestore() {
        try {
            restore();
            lastTrouble = "";
        } catch (FirewallException | LinuxException refused) {
            say(refused.getMessage());
        }
    }

    /** Why the rules could not be restored at the last attempt. Any thread may ask. */
    public Optional<String> trouble() {
        return Optional.of(lastTrouble).filter(trouble -> !trouble.isEmpty());
    }

    /** Said once, not every few seconds. */
    private void say(String trouble) {
        if (!trouble.equals(lastTrouble) && !Thread.currentThread().isInterrupted()) {
            lastTrouble = trouble;
            LOG.log(Level.WARNING, "encryption: " + backend.name() + ": " + trouble);
        }
    }

    /**
     * Takes all rules away, and the chains unless another daemon has rules in them.
     *
     * @return what is left nevertheless, and why, a line each
     * @throws FirewallException if the rules cannot be read
     */
    public List<String> remove() {
        return backend.remove(this::removeFrom);
    }

    private List<String> removeFrom(Iptables iptables) {
        List<String> left = new ArrayList<>();
        for (WantedTable table : new EspRuleSet(bridge, List.of(), Map.of()).tables()) {
            boolean isShared = EspRuleSet.isShared(iptables.save(table.name()), bridge);
            left.addAll(iptables.tryRemove(isShared ? table.keepingChains() : table));
        }
        return left;
    }
}
