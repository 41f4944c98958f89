package weave.gossip.topology;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import weave.core.peer.PeerName;

/**
 * The routes from here at one moment. There is a table for frames, which use only links that both
 * ends call established, and one for gossip, which uses every link that anyone tells of. Broadcast
 * sets are computed when they are first asked for.
 */
public final class Routes {
    private final PeerName[] names;
    private final int self;
    private final Exclusion exclusion;
    private final Table established;
    private final Table all;
    private SortedMap<PeerName, Integer> gossipWeights;

    Routes(LinkGraph graph, PeerName self, Exclusion exclusion) {
        this.names = graph.names();
        this.self = Arrays.binarySearch(names, self);
        this.exclusion = exclusion;
        BitSet revoked = Exclusion.numbers(names, exclusion.revoked());
        this.established = new Table(names, this.self, revoked, graph.established());
        this.all = established.over(graph.all());
    }

    private Routes(Routes before, Table all, Table established) {
        this.names = before.names;
        this.self = before.self;
        this.exclusion = before.exclusion;
        this.all = all;
        this.established = established;
    }

    /** The routes of a peer that knows nobody else. */
    public static Routes alone(PeerName self) {
        return new Routes(LinkGraph.alone(self), self, Exclusion.NONE);
    }

    /**
     * The routes in a later graph. These routes, or one of their tables, are used again if they
     * still hold.
     */
    Routes in(LinkGraph later, Exclusion excluded) {
        if (later.names() != names || !excluded.equals(exclusion)) {
            return new Routes(later, self(), excluded);
        }
        boolean allHolds = all.links == later.all();
        boolean establishedHolds = established.links == later.established();
        if (allHolds && establishedHolds) {
            return this;
        }
        Table frames = established.over(later.established());
        return new Routes(
                this, (later.all() == frames.links ? frames : all).over(later.all()), frames);
    }

    /** Our own name. */
    public PeerName self() {
        return names[self];
    }

    /**
     * The peers that were known when the routes were computed, ascending by name, ourselves
     * included.
     */
    public List<PeerName> peers() {
        return exclusion.all().isEmpty()
                ? recorded()
                : recorded().stream().filter(peer -> !exclusion.all().contains(peer)).toList();
    }

    /** The same with the excluded peers. */
    List<PeerName> recorded() {
        return Collections.unmodifiableList(Arrays.asList(names));
    }

    Exclusion exclusion() {
        return exclusion;
    }

    /** The neighbour that frames for {@code peer} go to; empty without a route and for us. */
    public Optional<PeerName> nextHop(PeerName peer) {
        return established.nextHop(peer);
    }

    /** The neighbour that gossip for {@code peer} goes to; empty without a route and for us. */
    public Optional<PeerName> nextHopAll(PeerName peer) {
        return all.nextHop(peer);
    }

    /** Whether frames can reach {@code peer}; true for ourselves. */
    public boolean reaches(PeerName peer) {
        return peer.equals(self()) || established.nextHop(peer).isPresent();
    }

    /** Whether both routes know the same peers and lead frames the same ways. */
    public boolean leadFramesLike(Routes other) {
        return Arrays.equals(names, other.names)
                && exclusion.equals(other.exclusion)
                && established.links.isSame(other.established.links);
    }

    /** The neighbours to which a frame flooded by {@code source} is passed on, ascending. */
    public List<PeerName> broadcast(PeerName source) {
        return established.broadcast(source);
    }

    /** The neighbours to which a gossip broadcast of {@code source} is passed on, ascending. */
    public List<PeerName> broadcastAll(PeerName source) {
        return all.broadcast(source);
    }

    /**
     * For each source, in the order of {@link #recorded}, the neighbours to which its frames are
     * passed on, as numbers. None for sources whose frames cannot reach us.
     */
    List<long[]> broadcasts() {
        AllFloods floods = established.allFloods();
        List<long[]> all = new ArrayList<>(names.length);
        for (int source = 0; source < names.length; source++) {
            int[] targets = floods.of(source);
            long[] neighbours = new long[targets.length];
            for (int i = 0; i < targets.length; i++) {
                neighbours[i] = names[targets[i]].value();
            }
            all.add(neighbours);
        }
        return all;
    }

    /**
     * The next hop of frames for the peer at an index of {@link #recorded}, or {@link
     * PeerName#NONE}.
     */
    PeerName nextHopAt(int index) {
        int hop = established.hops[index];
        return hop < 0 ? PeerName.NONE : names[hop];
    }

    /** Next hops of frames by destination; ourselves with {@link PeerName#NONE}. */
    public SortedMap<PeerName, PeerName> unicast() {
        return established.unicast();
    }

    /** Next hops of gossip by destination; ourselves with {@link PeerName#NONE}. */
    public SortedMap<PeerName, PeerName> unicastAll() {
        return all.unicast();
    }

    /**
     * The way that frames take if each hop sends by its own routes, computed from the topology as
     * we know it: {@code from}, the relays, {@code to}. Empty without a way, or if either is
     * unknown.
     */
    public List<PeerName> path(PeerName from, PeerName to) {
        int here = indexOf(from);
        int end = indexOf(to);
        if (here < 0 || end < 0) {
            return List.of();
        }
        List<PeerName> path = new ArrayList<>(List.of(from));
        // Each hop is nearer to the end, or a detour that never leads back, so the loop ends.
        while (here != end) {
            here = (here == self ? established.hops : established.links.firstHops(here))[end];
            if (here < 0) {
                return List.of();
            }
            path.add(names[here]);
        }
        return path;
    }

    /**
     * How many destinations of gossip each neighbour leads to, ascending by name. Borrowed: not to
     * be modified.
     */
    SortedMap<PeerName, Integer> gossipWeights() {
        if (gossipWeights == null) {
            gossipWeights = new TreeMap<>();
            int[] weights = new int[names.length];
            for (int hop : all.hops) {
                if (hop >= 0) {
                    weights[hop]++;
                }
            }
            for (int hop = 0; hop < names.length; hop++) {
                if (weights[hop] > 0) {
                    gossipWeights.put(names[hop], weights[hop]);
                }
            }
        }
        return gossipWeights;
    }

    private int indexOf(PeerName peer) {
        return Arrays.binarySearch(names, peer);
    }

    /** The routes over one kind of links. */
    private static final class Table {
        private final PeerName[] names;
        private final int self;
        private final BitSet revoked;
        private final LinkMatrix links;
        private final int[] hops;
        private final Map<PeerName, List<PeerName>> broadcasts = new HashMap<>();

        /** {@code null} until a snapshot has been built from this table. */
        private AllFloods allFloods;

        Table(PeerName[] names, int self, BitSet revoked, LinkMatrix links) {
            this.names = names;
            this.self = self;
            this.revoked = revoked;
            this.links = links;
            this.hops = Detours.firstHops(links, self, revoked);
        }

        /** The table over some links between the same peers; this one if they are its own. */
        Table over(LinkMatrix other) {
            return other == links ? this : new Table(names, self, revoked, other);
        }

        /** Requires that all links exist in both directions. */
        AllFloods allFloods() {
            if (allFloods == null) {
                allFloods = links.allFloods(self);
            }
            return allFloods;
        }

        Optional<PeerName> nextHop(PeerName peer) {
            int index = Arrays.binarySearch(names, peer);
            return index < 0 || hops[index] < 0
                    ? Optional.empty()
                    : Optional.of(names[hops[index]]);
        }

        /**
         * The neighbours to which a flood is passed on. The result for unknown sources is not
         * remembered, or anyone could fill the memory with them.
         */
        List<PeerName> broadcast(PeerName source) {
            int index = Arrays.binarySearch(names, source);
            if (index < 0) {
                return List.of();
            }
            return allFloods != null
                    ? named(allFloods.of(index))
                    : broadcasts.computeIfAbsent(
                            source, _ -> named(links.floodTargets(index, self)));
        }

        SortedMap<PeerName, PeerName> unicast() {
            SortedMap<PeerName, PeerName> table = new TreeMap<>();
            for (int peer = 0; peer < names.length; peer++) {
                if (peer == self) {
                    table.put(names[peer], PeerName.NONE);
                } else if (hops[peer] >= 0) {
                    table.put(names[peer], names[hops[peer]]);
                }
            }
            return table;
        }

        private List<PeerName> named(int[] targets) {
            List<PeerName> neighbours = new ArrayList<>(targets.length);
            for (int target : targets) {
                neighbours.add(names[target]);
            }
            return List.copyOf(neighbours);
        }
    }
}
