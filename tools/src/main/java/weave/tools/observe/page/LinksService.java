package weave.tools.observe.page;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import weave.core.peer.PeerName;
import weave.gossip.links.Link;
import weave.gossip.links.LinkExchange;
import weave.gossip.links.OwnLinks;
import weave.gossip.mesh.MeshRouter;
import weave.gossip.mesh.NettyControlLoop;
import weave.tools.daemon.Service;

/**
 * Exchanges link measurements: answers other hosts' requests for ours, and requests theirs while a
 * client has the page open. It answers even if this host does not serve the page.
 */
public final class LinksService implements Service {
    private final MeshRouter mesh;
    private final NettyControlLoop loop;
    private final OwnLinks own = new OwnLinks();
    private final LinkExchange others;

    /** Registers the gossip channel; the mesh must not have started yet. */
    public LinksService(MeshRouter mesh, NettyControlLoop loop) {
        this.mesh = mesh;
        this.loop = loop;
        this.others =
                new LinkExchange(loop, peer -> mesh.peers().find(peer).isPresent(), this::own);
        others.join(mesh::registerChannel);
        mesh.peers().onRestart(others::restarted);
    }

    @Override
    public String name() {
        return "links";
    }

    private List<Link> own() {
        return own.look(mesh.ownStatus().connections(), mesh.isEncrypted(), loop.nanoTime());
    }

    /**
     * This host's link report and, while a client is connected, those of other hosts. Call on the
     * control loop.
     *
     * @param selected the peer names whose measurements are wanted, or {@link LivePage#ALL}; empty
     *     if no client is connected
     */
    Map<PeerName, LinkExchange.Heard> reports(Optional<Set<String>> selected) {
        Map<PeerName, LinkExchange.Heard> all = new HashMap<>();
        if (selected.isPresent()) {
            Set<PeerName> measured =
                    selected.get().stream()
                            .filter(look -> !look.equals(LivePage.ALL))
                            .map(PeerName::parse)
                            .filter(host -> !host.equals(mesh.name()))
                            .collect(Collectors.toSet());
            others.look(measured, selected.get().contains(LivePage.ALL));
            all.putAll(others.heard());
        }
        all.put(mesh.name(), new LinkExchange.Heard(true, own(), loop.nanoTime()));
        return all;
    }

    @Override
    public void close() {}
}
