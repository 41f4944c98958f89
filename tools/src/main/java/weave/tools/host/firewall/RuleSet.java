package weave.tools.host.firewall;

import java.util.List;

/** The rules that a feature declares to a {@link RuleKeeper}. Equal sets have the same rules. */
interface RuleSet {
    /** For a host with iptables. */
    List<WantedTable> tables();

    /** For a host whose iptables is absent or lacks kernel modules. */
    NftTable nftTable();

    /**
     * Whether this table accepts forwarded packets. {@link #nftTable} cannot replace it, because no
     * table of nftables overrides a drop in another.
     */
    default boolean acceptsIn(String table) {
        return false;
    }

    /** Whether a table is retried even if iptables lists it in another form than it was written. */
    default boolean isAlwaysRetried() {
        return true;
    }
}
