package weave.tools.observe.page;

import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import weave.gossip.topology.Connections;

/**
 * The adjacency matrix of the mesh at one instant, as each host reports it, indexed by the IDs of
 * the {@link HostTable}. Immutable.
 */
final class LinkTable {
    static final LinkTable NONE =
            new LinkTable(
                    List.of(), new BitSet(), new BitSet[0], new BitSet[0], new HostFamilies());

    private final List<DaemonSnapshot.Host> hosts;
    private final BitSet present;

    /** By host: the hosts to which it reports a connection. */
    private final BitSet[] reported;

    /** By host: the subset that it reports as established. */
    private final BitSet[] established;

    private final BitSet[] mutual;
    private final HostFamilies families;

    private LinkTable(
            List<DaemonSnapshot.Host> hosts,
            BitSet present,
            BitSet[] reported,
            BitSet[] established,
            HostFamilies families) {
        this.hosts = hosts;
        this.present = present;
        this.reported = reported;
        this.established = established;
        this.families = families;
        this.mutual = new BitSet[established.length];
        present.stream().forEach(host -> mutual[host] = both(host));
    }

    private BitSet both(int host) {
        BitSet both = (BitSet) established[host].clone();
        for (int other = both.nextSetBit(0); other >= 0; other = both.nextSetBit(other + 1)) {
            both.set(other, established[other].get(host));
        }
        return both;
    }

    /** The table for a later topology; this instance if nothing has changed. */
    LinkTable followedBy(List<DaemonSnapshot.Host> now, HostTable table) {
        if (isOf(now)) {
            return this;
        }
        int[] ids = now.stream().mapToInt(host -> table.id(host.name())).toArray();
        BitSet presentIds = new BitSet();
        for (int id : ids) {
            presentIds.set(id);
        }
        BitSet[] allReported = new BitSet[presentIds.length()];
        BitSet[] allEstablished = new BitSet[presentIds.length()];
        HostFamilies allFamilies = new HostFamilies();
        for (int host = 0; host < ids.length; host++) {
            allFamilies.add(ids[host], now.get(host).connections());
            BitSet ownReported = new BitSet(presentIds.length());
            BitSet ownEstablished = new BitSet(presentIds.length());
            read(now, ids, now.get(host).connections(), ownReported, ownEstablished);
            allReported[ids[host]] = ownReported;
            allEstablished[ids[host]] = ownEstablished;
        }
        return new LinkTable(now, presentIds, allReported, allEstablished, allFamilies);
    }

    /** {@link Connections} are immutable, so comparing references detects every change. */
    private boolean isOf(List<DaemonSnapshot.Host> now) {
        boolean isSame = now.size() == hosts.size();
        for (int i = 0; isSame && i < now.size(); i++) {
            isSame =
                    now.get(i).name().equals(hosts.get(i).name())
                            && now.get(i).connections() == hosts.get(i).connections();
        }
        return isSame;
    }

    /** Merges two lists that are both sorted by peer name. */
    private static void read(
            List<DaemonSnapshot.Host> hosts,
            int[] ids,
            Connections connections,
            BitSet reported,
            BitSet established) {
        int at = 0;
        for (int i = 0; i < connections.size(); i++) {
            long remote = connections.remote(i);
            while (at < ids.length && hosts.get(at).name().value() < remote) {
                at++;
            }
            if (at < ids.length && hosts.get(at).name().value() == remote) {
                reported.set(ids[at]);
                established.set(ids[at], connections.established(i));
            }
        }
    }

    /** The hosts in the mesh. Callers must not modify any set that this class returns. */
    BitSet present() {
        return present;
    }

    /** The hosts to which a host reports a connection. */
    BitSet reported(int host) {
        return row(reported, host);
    }

    /** The hosts to which a host reports no connection. */
    BitSet missing(int host) {
        BitSet missing = (BitSet) present.clone();
        missing.andNot(reported(host));
        missing.clear(host);
        return missing;
    }

    /** Those of {@link #missing} with which a host has no address family in common. */
    BitSet apart(int host) {
        BitSet apart = families.disjointFrom(host);
        apart.andNot(reported(host));
        return apart;
    }

    /** The hosts to which a host reports a connection that has not received a frame yet. */
    BitSet pending(int host) {
        BitSet pending = (BitSet) reported(host).clone();
        pending.andNot(row(established, host));
        return pending;
    }

    /** The hosts with which a host exchanges frames: both ends report established. */
    BitSet mutual(int host) {
        return row(mutual, host);
    }

    /** The hosts that a host's frames can reach, including itself. */
    BitSet reachedFrom(int host) {
        BitSet reached = new BitSet();
        reached.set(host);
        Deque<Integer> waiting = new ArrayDeque<>(List.of(host));
        while (!waiting.isEmpty()) {
            BitSet next = (BitSet) mutual(waiting.remove()).clone();
            next.andNot(reached);
            reached.or(next);
            next.stream().forEach(waiting::add);
        }
        return reached;
    }

    private static BitSet row(BitSet[] rows, int host) {
        return host < rows.length && rows[host] != null ? rows[host] : new BitSet();
    }
}
