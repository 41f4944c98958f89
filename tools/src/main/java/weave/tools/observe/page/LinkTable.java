package weave.tools.observe.page;

import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import weave.gossip.topology.Connections;

/**
 * Who is connected to whom at one moment, as the hosts tell it. A host is the number that it has in
 * the {@link HostBook}. Immutable.
 */
final class LinkTable {
    static final LinkTable NONE =
            new LinkTable(List.of(), new BitSet(), new BitSet[0], new BitSet[0]);

    private final List<Known.Host> hosts;
    private final BitSet present;

    /** By host: to whom it tells of a connection. */
    private final BitSet[] told;

    /** By host: which of those it calls established. */
    private final BitSet[] established;

    private final BitSet[] mutual;

    private LinkTable(List<Known.Host> hosts, BitSet present, BitSet[] told, BitSet[] established) {
        this.hosts = hosts;
        this.present = present;
        this.told = told;
        this.established = established;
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

    /** The same at another moment; this one if nobody tells anything else. */
    LinkTable followedBy(List<Known.Host> now, HostBook book) {
        if (isOf(now)) {
            return this;
        }
        int[] ids = now.stream().mapToInt(host -> book.id(host.name())).toArray();
        BitSet there = new BitSet();
        for (int id : ids) {
            there.set(id);
        }
        BitSet[] allTold = new BitSet[there.length()];
        BitSet[] allEstablished = new BitSet[there.length()];
        for (int host = 0; host < ids.length; host++) {
            BitSet ownTold = new BitSet(there.length());
            BitSet ownEstablished = new BitSet(there.length());
            read(now, ids, now.get(host).connections(), ownTold, ownEstablished);
            allTold[ids[host]] = ownTold;
            allEstablished[ids[host]] = ownEstablished;
        }
        return new LinkTable(now, there, allTold, allEstablished);
    }

    /** Connections never change; a host that tells others has new ones. */
    private boolean isOf(List<Known.Host> now) {
        boolean isSame = now.size() == hosts.size();
        for (int i = 0; isSame && i < now.size(); i++) {
            isSame =
                    now.get(i).name().equals(hosts.get(i).name())
                            && now.get(i).connections() == hosts.get(i).connections();
        }
        return isSame;
    }

    /** Both hosts and connections ascend by name. */
    private static void read(
            List<Known.Host> hosts,
            int[] ids,
            Connections connections,
            BitSet told,
            BitSet established) {
        int at = 0;
        for (int i = 0; i < connections.size(); i++) {
            long remote = connections.remote(i);
            while (at < ids.length && hosts.get(at).name().value() < remote) {
                at++;
            }
            if (at < ids.length && hosts.get(at).name().value() == remote) {
                told.set(ids[at]);
                established.set(ids[at], connections.established(i));
            }
        }
    }

    /** Those who are in the mesh. Not to be changed, like all that is returned here. */
    BitSet present() {
        return present;
    }

    /** To whom a host tells of a connection. */
    BitSet told(int host) {
        return row(told, host);
    }

    boolean isEstablished(int from, int to) {
        return row(established, from).get(to);
    }

    /** The others to whom a host tells of no connection. */
    BitSet missing(int host) {
        BitSet missing = (BitSet) present.clone();
        missing.andNot(told(host));
        missing.clear(host);
        return missing;
    }

    /** To whom a host tells of a connection by which no frame has come yet. */
    BitSet pending(int host) {
        BitSet pending = (BitSet) told(host).clone();
        pending.andNot(row(established, host));
        return pending;
    }

    /** With whom a host exchanges frames: both call their connection established. */
    BitSet mutual(int host) {
        return row(mutual, host);
    }

    /** Those to whom frames of a host find a way, itself too. */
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
