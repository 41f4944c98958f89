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
import weave.kernel.netfilter.RulesetMark;
import weave.kernel.xfrm.EspRules;
import weave.linux.LinuxException;

/**
 * Keeps the rules about encrypted VXLAN as they shall be, by iptables, or by nft on a host that has
 * no iptables when the daemon starts. One thread.
 */
public final class EspFirewall implements EspRules {
    private static final Logger LOG = System.getLogger("weaved.fastdp");

    private final String bridge;
    private final Supplier<Optional<Iptables>> programs;
    private EspRuleSet rules;

    /** Null if nft is used. */
    private Iptables iptables;

    /** The listing of a predecessor's nftables table. */
    private String leftInNftables = "";

    private long mark;

    /** Whether to look at the rules whatever the mark says. */
    private boolean isStale;

    /** Whether to delete the table of a predecessor that ran before iptables was installed. */
    private boolean dropsNftTable;

    private volatile String lastTrouble = "";

    /**
     * @param bridge whose rules
     */
    public EspFirewall(String bridge) {
        this(bridge, Iptables::ofHost);
    }

    EspFirewall(String bridge, Supplier<Optional<Iptables>> programs) {
        this.bridge = bridge;
        this.programs = programs;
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
            throw new EspException(backend() + ": " + refused.getMessage());
        }
    }

    /** What predecessors have made stays until {@link #dropPredecessors()}. */
    private void begin() {
        iptables = programs.get().orElse(null);
        Map<String, List<String>> left = new LinkedHashMap<>();
        if (iptables != null) {
            for (String table : EspRuleSet.TABLES) {
                left.putAll(EspRuleSet.leftIn(table, iptables.save(table), bridge));
            }
        } else if (Nftables.isInstalled()) {
            leftInNftables = Nftables.list(nftTable());
        } else {
            throw new FirewallException(Nftables.NEITHER_INSTALLED);
        }
        rules = new EspRuleSet(bridge, List.of(), left);
    }

    private NftTable nftTable() {
        return new NftTable(NftTable.Kind.ESP, bridge);
    }

    private String backend() {
        return iptables == null && !Commands.exist("iptables") ? Nftables.NAME : "iptables";
    }

    private long currentMark() {
        return iptables == null ? RulesetMark.ofNftables() : iptables.mark();
    }

    private void restore() {
        isStale = true;
        // Asked before the rules are read: a change in between is then looked at once more.
        mark = currentMark();
        if (iptables == null) {
            isStale = Nftables.establish(NftEspRules.table(bridge, rules.flows(), leftInNftables));
            return;
        }
        boolean written = false;
        for (WantedTable table : rules.tables()) {
            written |= iptables.establish(table);
        }
        if (dropsNftTable) {
            Nftables.remove(nftTable());
            dropsNftTable = false;
        }
        // Who flushes them now would leave what the mark was asked of.
        isStale = written;
    }

    @Override
    public void dropPredecessors() {
        rules = new EspRuleSet(bridge, rules.flows(), Map.of());
        leftInNftables = "";
        dropsNftTable = true;
        tryRestore();
    }

    @Override
    public void look() {
        try {
            if (!isStale && currentMark() == mark) {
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
            LOG.log(Level.WARNING, "encryption: " + backend() + ": " + trouble);
        }
    }

    /**
     * Takes all rules away, and the chains unless another daemon has rules in them.
     *
     * @return what is left nevertheless, and why, a line each
     * @throws FirewallException if the rules cannot be read
     */
    public List<String> remove() {
        Nftables.remove(nftTable());
        Optional<Iptables> present = programs.get();
        if (present.isEmpty()) {
            return List.of();
        }
        List<String> left = new ArrayList<>();
        for (WantedTable table : new EspRuleSet(bridge, List.of(), Map.of()).tables()) {
            boolean isShared = EspRuleSet.isShared(present.get().save(table.name()), bridge);
            left.addAll(present.get().tryRemove(isShared ? table.keepingChains() : table));
        }
        return left;
    }
}
