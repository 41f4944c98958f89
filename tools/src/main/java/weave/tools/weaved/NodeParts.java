package weave.tools.weaved;

import java.util.Optional;
import java.util.function.UnaryOperator;
import weave.core.dataplane.Dataplane;
import weave.core.peer.PeerName;
import weave.gossip.mesh.MeshRouter;
import weave.gossip.mesh.NettyControlLoop;
import weave.gossip.store.StateStore;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.datapath.HostSide;
import weave.tools.docker.DockerClient;
import weave.tools.docker.DockerLiveness;
import weave.tools.host.SwitchPorts;
import weave.tools.support.http.HttpAddress;
import weave.tools.workload.Liveness;

/**
 * What the services of a node build on. All of it is there before the first of them, and ends after
 * the last.
 *
 * @param docker empty if there is none to ask; a rehearsal asks nobody
 * @param liveness who knows whether a container still runs
 */
public record NodeParts(
        NodeConfig config,
        PeerName name,
        StateStore store,
        HostSide host,
        Dataplane dataplane,
        NettyControlLoop loop,
        MeshRouter mesh,
        Optional<DockerClient> docker,
        Liveness liveness) {

    /** The same with other ports of the switch, made of the present ones. */
    NodeParts guarded(UnaryOperator<SwitchPorts> guard) {
        return new NodeParts(
                config,
                name,
                store,
                host.withPorts(guard),
                dataplane,
                loop,
                mesh,
                docker,
                liveness);
    }

    static NodeParts of(
            NodeConfig config,
            PeerName name,
            StateStore store,
            HostSide host,
            Dataplane dataplane,
            NettyControlLoop loop,
            MeshRouter mesh) {
        boolean isDockerThere =
                host.datapath().isPresent() && !(config.docker() instanceof HttpAddress.Off);
        Optional<DockerClient> docker =
                isDockerThere ? Optional.of(new DockerClient(config.docker())) : Optional.empty();
        return new NodeParts(
                config,
                name,
                store,
                host,
                dataplane,
                loop,
                mesh,
                docker,
                docker.<Liveness>map(client -> new DockerLiveness(client, loop))
                        .orElse(Liveness.unknown()));
    }
}
