package weave.tools.membership;

import java.io.IOException;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import weave.gossip.membership.HostIdentity;
import weave.gossip.membership.Membership;
import weave.gossip.membership.MeshMembership;
import weave.gossip.mesh.MeshRouter;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.support.FileTrouble;
import weave.tools.support.http.RefusalException;
import weave.tools.support.http.Response;

/**
 * Gives the running daemon an identity, by founding a network or joining one. The identity is on
 * disk before the mesh uses it. Used on the control loop.
 */
final class Enrolment {
    private final NodeConfig config;
    private final MeshRouter mesh;
    private final MemberStore store;
    private final Executor loop;
    private final Executor disk;
    private final InstantSource clock;
    private CompletableFuture<Membership> change = CompletableFuture.completedFuture(null);

    /**
     * @param disk runs blocking jobs in order
     */
    Enrolment(
            NodeConfig config,
            MeshRouter mesh,
            MemberStore store,
            Executor loop,
            Executor disk,
            InstantSource clock) {
        this.config = config;
        this.mesh = mesh;
        this.store = store;
        this.loop = loop;
        this.disk = disk;
        this.clock = clock;
    }

    /** This host's membership; founds a network if it has none. */
    CompletableFuture<Membership> currentOrFounded() {
        if (!change.isDone()) {
            return change.copy();
        }
        if (mesh.membership().current().isPresent()) {
            return CompletableFuture.completedFuture(mesh.membership().current().get());
        }
        EnrolmentChecks.requireNoCluster(config);
        requireFreeToFound();
        return found(List.of());
    }

    /** Whether this host is in a network that it does not administer alone. */
    boolean needsReplacing() {
        return mesh.membership()
                .current()
                .filter(own ->
                        !own.administration().isAdministrator()
                                || own.roster().members().size() > 1
                                || own.logBytes() > MembershipFindings.LOG_WARNING_BYTES
                                || InterimIdentity.isInUse(own))
                .isPresent();
    }

    /** Leaves a network that can admit no more hosts, and founds another. */
    CompletableFuture<Membership> refound() {
        requireIdle();
        Membership own = EnrolmentChecks.membership(mesh);
        List<String> usable =
                MemberNames.nickNamesOf(
                        own,
                        own.roster().administrators().stream()
                                .filter(it ->
                                        MemberNames.isSelf(own, it)
                                                || mesh.routes().nextHop(it.name()).isPresent()));
        if (!usable.isEmpty()
                && own.logBytes() <= MembershipFindings.LOG_WARNING_BYTES
                && !InterimIdentity.isInUse(own)) {
            throw EnrolmentChecks.conflict(
                    "this network still has an administrator; run `weave invite` without"
                            + " --new-network on "
                            + Listing.some(usable));
        }
        EnrolmentChecks.requireNoneCutOff(mesh, config, _ -> false);
        // Policies that select this host's containers by group must go on doing so.
        return found(own.identity().certificate().grant().groups());
    }

    /** Replaces any earlier identity. */
    CompletableFuture<Membership> install(HostIdentity identity) {
        EnrolmentChecks.requireNoCluster(config);
        if (!identity.certificate().name().equals(mesh.name())) {
            throw EnrolmentChecks.conflict(
                    "the certificate is for peer %s, but this host is %s"
                            .formatted(identity.certificate().name(), mesh.name()));
        }
        requireIdle();
        return adopt(identity);
    }

    /** Whether the file may be ahead of the mesh. */
    boolean isChanging() {
        return !change.isDone();
    }

    private void requireIdle() {
        if (!change.isDone()) {
            throw EnrolmentChecks.conflict(
                    "another `weave invite` or `weave join` is in progress; try again");
        }
    }

    private CompletableFuture<Membership> found(List<String> groups) {
        return adopt(
                HostIdentity.found(
                        mesh.name(),
                        config.nickname(),
                        groups,
                        clock.instant(),
                        new SecureRandom()));
    }

    private void requireFreeToFound() {
        List<String> members =
                mesh.membership().neighbours().stream()
                        .filter(MeshMembership.Neighbour::isOfAnotherNetwork)
                        .map(MeshMembership.Neighbour::nickName)
                        .toList();
        if (!members.isEmpty()) {
            throw EnrolmentChecks.conflict(
                    "this mesh has a network already, with "
                            + Listing.some(members)
                            + "; run `weave invite` on its administrator, and `weave join` here");
        }
        EnrolmentChecks.requireNoneCutOff(mesh, config, _ -> false);
    }

    private CompletableFuture<Membership> adopt(HostIdentity identity) {
        change =
                CompletableFuture.runAsync(() -> write(identity), disk)
                        .handleAsync((_, failure) -> use(identity, failure), loop);
        return change.copy();
    }

    private void write(HostIdentity identity) {
        IdentityFile file = new IdentityFile(config.identity().file());
        try {
            file.write(identity);
            config.identity().markInUse();
            MemberFiles.of(config).departure().deleteIfOf(identity.network());
        } catch (IOException e) {
            throw new RefusalException(
                    Response.SERVICE_UNAVAILABLE,
                    "cannot write %s: %s; repair that, and repeat the command"
                            .formatted(file.path(), FileTrouble.reason(e)));
        }
    }

    private Membership use(HostIdentity identity, Throwable failure) {
        if (failure != null) {
            throw failure instanceof RuntimeException e ? e : new IllegalStateException(failure);
        }
        Membership next = store.replace(mesh.membership().current(), identity);
        mesh.membership().use(next);
        return next;
    }
}
