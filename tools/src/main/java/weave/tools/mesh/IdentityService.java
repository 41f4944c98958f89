package weave.tools.mesh;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import weave.gossip.mesh.IdentityStatus;
import weave.gossip.mesh.MeshRouter;
import weave.tools.daemon.Service;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;

/** Reports whether another running host has this peer's name. */
public final class IdentityService implements Service {
    private final MeshRouter mesh;
    private final String remedy;

    public IdentityService(NodeConfig node, MeshRouter mesh) {
        this.mesh = mesh;
        String rename =
                node.name() != null
                        ? "restart weaved with a --name that no other host has"
                        : ("stop weaved, run 'rm /etc/machine-id; systemd-machine-id-setup', delete"
                                        + " the bridge and %sstate.db, and start weaved; or"
                                        + " restart it with a --name that no other host has")
                                .formatted(node.databasePrefix());
        this.remedy = rename + ". If that host was removed permanently, restart weaved here";
    }

    @Override
    public String name() {
        return "identity";
    }

    @Override
    public List<Finding> findings() {
        IdentityStatus status = mesh.identity();
        List<Finding> findings = new ArrayList<>();
        status.yieldedTo().map(this::excluded).ifPresent(findings::add);
        status.clones().stream().map(IdentityService::refused).forEach(findings::add);
        return findings;
    }

    /** A host that has joined the mesh stays ready while a further neighbour verifies it. */
    @Override
    public boolean isReady() {
        return mesh.identity().yieldedTo().isEmpty() && !mesh.awaitsFirstAdmission();
    }

    /**
     * Why this peer may not use the address ranges of its name; empty if it may. On the control
     * loop.
     */
    public Optional<String> allocationHold() {
        IdentityStatus status = mesh.identity();
        if (status.yieldedTo().isPresent()) {
            String incumbent = status.yieldedTo().get().describe();
            return Optional.of("a unique peer name: " + incumbent + " has the same one");
        }
        return status.verifying()
                ? Optional.of("a peer to verify that no other running host has its name")
                : Optional.empty();
    }

    /** Why this host will allocate nothing until it is restarted. On the control loop. */
    public Optional<String> exclusion() {
        return mesh.identity()
                .yieldedTo()
                .map(incumbent ->
                        incumbent.describe()
                                + " is running with this host's peer name: see "
                                + Reasons.DUPLICATE_PEER_NAME
                                + " in weave status");
    }

    private Finding excluded(IdentityStatus.Host incumbent) {
        String asMember =
                ". A clone has the original's key, so it starts again only by `weave join` with a"
                        + " new token";
        return Finding.fail(
                Reasons.DUPLICATE_PEER_NAME,
                incumbent.name().toString(),
                incumbent.describe()
                        + " is already running with this host's peer name, so this host stays"
                        + " out of the mesh and allocates no addresses",
                mesh.membership().current().isPresent() ? remedy + asMember : remedy);
    }

    private static Finding refused(IdentityStatus.Host clone) {
        return Finding.warn(
                Reasons.DUPLICATE_PEER_NAME,
                clone.name().toString(),
                clone.describe() + " has the name of the running peer " + clone.name(),
                "give that host a unique peer name; 'weave status' there shows how");
    }
}
