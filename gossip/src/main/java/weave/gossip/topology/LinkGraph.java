package weave.gossip.topology;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import weave.core.peer.PeerName;

/**
 * The graph of all known peers at one moment: who tells of a connection to whom. Immutable. The
 * next graph is made from this one, so that only records that have changed are read again. A matrix
 * in which nothing has changed stays the same object, so that results computed from it still hold.
 * Equal matrices are one object, too; in a settled mesh all three are equal.
 */
final class LinkGraph {
    /** The peers, ascending. A peer's number is its index here. */
    private final PeerName[] names;

    /** The values of the names. */
    private final long[] numbers;

    /** The connections from which the rows were made. */
    private final Connections[] described;

    private final LinkMatrix all;

    /** The links that one end calls established. */
    private final LinkMatrix told;

    private final LinkMatrix established;

    private LinkGraph(
            PeerName[] names,
            long[] numbers,
            Connections[] described,
            LinkMatrix all,
            LinkMatrix told,
            LinkMatrix established) {
        this.names = names;
        this.numbers = numbers;
        this.described = described;
        this.all = all;
        this.told = told;
        this.established = established;
    }

    /** The graph of a peer that knows nobody else. */
    static LinkGraph alone(PeerName self) {
        LinkMatrix none = new LinkMatrix(1);
        Connections[] described = {Connections.NONE};
        return new LinkGraph(
                new PeerName[] {self}, new long[] {self.value()}, described, none, none, none);
    }

    /**
     * The graph of these peers.
     *
     * @param peers ascending by name
     */
    static LinkGraph of(Collection<Peer> peers) {
        PeerName[] names = peers.stream().map(Peer::name).toArray(PeerName[]::new);
        Connections[] described = peers.stream().map(Peer::connections).toArray(Connections[]::new);
        long[] numbers = numbers(names);
        LinkMatrix all = new LinkMatrix(names.length);
        LinkMatrix told = new LinkMatrix(names.length);
        for (int from = 0; from < names.length; from++) {
            link(numbers, from, described[from], all, told);
        }
        return new LinkGraph(
                names,
                numbers,
                described,
                all,
                told.sharedWith(all),
                told.symmetric().sharedWith(all));
    }

    /**
     * The graph of the same peers now; this one if no connection has changed.
     *
     * @param updated includes every peer whose connections have changed
     */
    LinkGraph followedBy(Collection<Peer> updated) {
        Connections[] now = described.clone();
        BitSet changed = new BitSet();
        for (Peer peer : updated) {
            int number = Arrays.binarySearch(numbers, peer.name().value());
            now[number] = peer.connections();
            changed.set(number, now[number] != described[number]);
        }
        return changed.isEmpty() ? this : with(changed, now);
    }

    /** The peers, ascending. Not to be modified. As long as they are the same, so is the array. */
    PeerName[] names() {
        return names;
    }

    /** The links from X to Y where X tells of a connection to Y. */
    LinkMatrix all() {
        return all;
    }

    /** The links between X and Y where both tell of an established connection to the other. */
    LinkMatrix established() {
        return established;
    }

    /**
     * The numbers of the peers to which a chain of links leads, whatever the state of these links.
     */
    BitSet reachableFrom(PeerName start) {
        return all.reachableFrom(Arrays.binarySearch(names, start));
    }

    private LinkGraph with(BitSet changed, Connections[] now) {
        LinkMatrix rows = all.withoutRows(changed);
        LinkMatrix toldRows = told.withoutRows(changed);
        changed.stream().forEach(peer -> link(numbers, peer, now[peer], rows, toldRows));
        LinkMatrix newAll = rows.sharedWith(all, established);
        LinkMatrix newTold = toldRows.sharedWith(told, newAll);
        LinkMatrix newEstablished =
                newTold == told ? established : newTold.symmetric().sharedWith(established, newAll);
        return new LinkGraph(names, numbers, now, newAll, newTold, newEstablished);
    }

    /**
     * Adds the links of one peer. Both names and connections ascend, so each name is searched only
     * behind the one before.
     */
    private static void link(
            long[] numbers, int from, Connections connections, LinkMatrix all, LinkMatrix told) {
        int next = 0;
        for (int i = 0; i < connections.size(); i++) {
            int to = Arrays.binarySearch(numbers, next, numbers.length, connections.remote(i));
            if (to < 0) {
                next = -(to + 1);
                continue; // a peer that has been removed since
            }
            next = to + 1;
            all.link(from, to);
            if (connections.established(i)) {
                told.link(from, to);
            }
        }
    }

    private static long[] numbers(PeerName[] names) {
        return Arrays.stream(names).mapToLong(PeerName::value).toArray();
    }
}
