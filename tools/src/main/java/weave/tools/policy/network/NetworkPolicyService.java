package weave.tools.policy.network;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import weave.gossip.membership.Member;
import weave.gossip.membership.Membership;
import weave.gossip.membership.SignedDocument;
import weave.gossip.mesh.ControlLoop;
import weave.gossip.mesh.MeshRouter;
import weave.tools.daemon.Service;
import weave.tools.policy.source.PolicySource;
import weave.tools.support.http.Body;
import weave.tools.support.http.RefusalException;
import weave.tools.support.http.Request;
import weave.tools.support.http.Response;
import weave.tools.support.http.Routes;
import weave.tools.support.task.Scheduler;

/** The routes and queries about the network's policy, also on hosts that do not enforce it. */
public final class NetworkPolicyService implements Service {
    public static final String NAME = "network policy";

    /** Base64 takes four bytes for three. */
    private static final Body TEXT = Body.bytes(SignedDocument.BODY_MAX / 2 * 3);

    private final MeshRouter mesh;
    private final EnforcedFile enforced;
    private final MemberPolicies members;
    private final PolicyPublisher publisher;
    private final VersionRoutes versions;

    /**
     * @param mesh has not started yet
     * @param source of this host's policies: its file, or the network
     * @param trouble why those are not enforced as they should be; called on the control loop
     */
    public NetworkPolicyService(
            MeshRouter mesh,
            ControlLoop loop,
            Scheduler scheduler,
            EnforcedFile enforced,
            Optional<PolicySource> source,
            Supplier<Optional<String>> trouble) {
        this.mesh = mesh;
        this.enforced = enforced;
        // Parsing a large policy must not delay the responses to other hosts.
        Executor parser = scheduler.serial();
        members = new MemberPolicies(mesh, loop, source, trouble, scheduler.serial());
        publisher = new PolicyPublisher(mesh, members, loop, parser);
        versions = new VersionRoutes(mesh, members, parser);
    }

    @Override
    public String name() {
        return NAME;
    }

    /** Without the flag the stored version is no longer enforced, and must not come back. */
    @Override
    public void begin(Scheduler scheduler) {
        if (members.network().isEmpty()) {
            enforced.discard();
        }
    }

    @Override
    public void addRoutes(Routes routes) {
        routes.add("GET", "/policy/members", versions::status)
                .add("GET", "/policy/groups", this::groups)
                .add("GET", "/policy/network", versions::show)
                .add("GET", "/policy/versions", versions::list)
                .addForRoot("POST", "/policy/network", TEXT, publisher::apply)
                .addForRoot("POST", "/policy/rollback", Body.FORM, publisher::rollback);
    }

    /** For the routes that clients only try: a host that is no member responds like an old one. */
    static Membership membership(MeshRouter mesh) {
        return mesh.membership()
                .current()
                .orElseThrow(() ->
                        new RefusalException(
                                Response.NOT_FOUND, "this host is not a member of a network"));
    }

    private CompletionStage<Response> groups(Request request) {
        request.expect();
        Membership own = membership(mesh);
        List<Member> all = own.roster().members().stream().map(own::renamed).toList();
        return CompletableFuture.completedStage(Response.json(GroupsByHost.of(all).toJson()));
    }
}
