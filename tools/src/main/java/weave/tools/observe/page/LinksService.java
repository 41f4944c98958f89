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
 * What hosts measure of their connections: tells others of this one's, and asks them while somebody
 * looks at the page here. It answers also where the page is not served.
 */
public final class LinksService implements Service {
    private final MeshRouter mesh;
    private final NettyControlLoop loop;
    private final boolean isEncrypted;
    private final OwnLinks own = new OwnLinks();
    private final LinkExchange others;

    /** Joins the channel of a mesh that is about to start. */
    public LinksService(MeshRouter mesh, NettyControlLoop loop, boolean isEncrypted) {
        this.mesh = mesh;
        this.loop = loop;
        this.isEncrypted = isEncrypted;
        this.others =
                new LinkExchange(loop, peer -> mesh.peers().find(peer).isPresent(), this::own);
        others.join(mesh::registerChannel);
    }

    @Override
    public String name() {
        return "links";
    }

    private List<Link> own() {
        return own.look(mesh.ownStatus().connections(), isEncrypted, loop.nanoTime());
    }

    /**
     * What this host has to tell, and the others if somebody looks. On the control loop.
     *
     * @param looks the names of hosts that are looked at closely, or {@link LivePage#ALL}; empty if
     *     nobody looks
     */
    Map<PeerName, LinkExchange.Heard> told(Optional<Set<String>> looks) {
        Map<PeerName, LinkExchange.Heard> all = new HashMap<>();
        if (looks.isPresent()) {
            Set<PeerName> closely =
                    looks.get().stream()
                            .filter(look -> !look.equals(LivePage.ALL))
                            .map(PeerName::parse)
                            .filter(host -> !host.equals(mesh.name()))
                            .collect(Collectors.toSet());
            others.look(closely, looks.get().contains(LivePage.ALL));
            all.putAll(others.heard());
        }
        all.put(mesh.name(), new LinkExchange.Heard(true, own(), loop.nanoTime()));
        return all;
    }

    @Override
    public void close() {}
}
