package weave.tools.kubernetes;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import weave.tools.ipam.AddressReclaim;

/**
 * Has the addresses of nodes that are gone for good go to one peer of those that are left.
 *
 * <pre>
 *   the book says which peer was on which node
 *     its node is no more, and the peer is in nobody's sight
 *       it is our turn, by the Lease
 *         the book names us as its heir, and nobody did before    nobody else can now
 *           take over ─ saved ─ struck off the book
 * </pre>
 *
 * <p>An heir that dies on the way remains the heir: it goes on when it comes back, or is inherited
 * from itself. Weave Net's peers keep the same book and the same order.
 */
public final class Reclaimer {
    private static final Logger LOG = System.getLogger("weaved.kubernetes");
    private static final int ATTEMPTS = 50;

    private final ApiClient api;
    private final SharedObjects book;
    private final Turn turn;
    private final AddressReclaim heritage;
    private final String self;
    private final Duration patience;

    /**
     * @param self our peer's name
     * @param patience how long a node that is still listed may be away; zero for ever
     */
    public Reclaimer(ApiClient api, String self, AddressReclaim heritage, Duration patience) {
        this(api, self, heritage, patience, System::nanoTime);
    }

    Reclaimer(
            ApiClient api,
            String self,
            AddressReclaim heritage,
            Duration patience,
            LongSupplier clockNanos) {
        this.api = api;
        this.self = self;
        this.heritage = heritage;
        this.patience = patience;
        this.book = SharedObjects.configMap(api);
        this.turn = new Turn(SharedObjects.lease(api), self, clockNanos);
    }

    /** Writes down that we are on this node. */
    public void register(String node) throws IOException, InterruptedException {
        write(now -> {
            boolean isThere = node.equals(now.nodes().get(self)) && now.heir(self).isEmpty();
            return isThere ? Optional.empty() : Optional.of(now.with(self, node));
        });
    }

    /**
     * Looks for nodes that are gone, and takes over what is ours to inherit.
     *
     * @param nodes all that there are
     * @param own the name of ours
     * @return whether there is somebody whom nobody could inherit from yet
     */
    public boolean reclaim(Map<String, ClusterNode> nodes, String own)
            throws IOException, InterruptedException {
        List<String> lost = lost(PeerBook.read(book.read()), nodes, own);
        if (lost.isEmpty()) {
            return false;
        }
        List<String> gone = new ArrayList<>();
        for (String peer : lost) {
            if (heritage.isGone(peer)) {
                gone.add(peer);
            }
        }
        if (gone.isEmpty() || !turn.take()) {
            return true;
        }
        try {
            boolean isLeft = gone.size() < lost.size();
            for (String peer : gone) {
                isLeft |= !inherit(peer, nodes);
            }
            return isLeft;
        } finally {
            turn.pass();
        }
    }

    private List<String> lost(PeerBook now, Map<String, ClusterNode> nodes, String own) {
        List<String> lost = new ArrayList<>();
        now.nodes()
                .forEach((peer, node) -> {
                    boolean isReplaced = node.equals(own);
                    if (!peer.equals(self) && (isReplaced || isLost(nodes.get(node)))) {
                        lost.add(peer);
                    }
                });
        return lost;
    }

    private boolean isLost(ClusterNode node) {
        return node == null
                || !patience.isZero()
                        && node.lostSince()
                                .filter(since -> since.plus(patience).isBefore(Instant.now()))
                                .isPresent();
    }

    /** Returns false if somebody else is to do it, or the book has changed meanwhile. */
    private boolean inherit(String peer, Map<String, ClusterNode> nodes)
            throws IOException, InterruptedException {
        PeerBook now = PeerBook.read(book.read());
        String node = now.nodes().get(peer);
        if (node == null) {
            return true;
        }
        if (!nodes.containsKey(node) && isThere(node)) {
            return false;
        }
        String heir = now.heir(peer).orElse(self);
        boolean isOurs = heir.equals(self) || !now.nodes().containsKey(heir);
        if (!isOurs || book.change(now.inherited(peer, self)).isEmpty()) {
            return false;
        }
        OptionalLong count = heritage.takeOver(peer);
        if (count.isEmpty()) {
            return false;
        }
        LOG.log(
                Level.INFO,
                "node "
                        + node
                        + " is gone: "
                        + count.getAsLong()
                        + " addresses taken over from "
                        + peer);
        // A peer that came back has written itself down anew.
        write(latest -> latest.heir(peer).filter(self::equals).map(_ -> latest.without(peer)));
        return true;
    }

    /** The nodes that we know may be old. */
    private boolean isThere(String node) throws IOException {
        return api.find("/api/v1/nodes/" + node, _ -> node).isPresent();
    }

    /**
     * Changes the book, however many others do at the same time.
     *
     * @param change empty if there is nothing to change in what it is given
     */
    private void write(Function<PeerBook, Optional<ObjectNode>> change)
            throws IOException, InterruptedException {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            Optional<ObjectNode> wanted = change.apply(PeerBook.read(book.read()));
            if (wanted.isEmpty() || book.change(wanted.get()).isPresent()) {
                return;
            }
            // Many start at once; each must read what the others wrote.
            Thread.sleep((long) (Math.random() * 20 * (attempt + 1)));
        }
        throw new IOException("the list of peers changes too quickly to be written");
    }
}
