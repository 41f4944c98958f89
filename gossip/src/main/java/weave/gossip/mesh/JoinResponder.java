package weave.gossip.mesh;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import weave.gossip.join.JoinRequest;
import weave.gossip.join.MemberProof;
import weave.gossip.join.MembershipMessage;
import weave.gossip.membership.Administration;
import weave.gossip.membership.Credential;
import weave.gossip.membership.Membership;
import weave.gossip.membership.MembershipException;
import weave.gossip.membership.Refusal;

/** Answers a proved {@link JoinRequest}. A certificate is sent only once it is on disk. */
final class JoinResponder {
    private static final Logger LOG = System.getLogger(MeshRouter.LOGGER);

    private JoinResponder() {}

    /**
     * @param proof this host's, for the connection of the request
     * @return completed on the control loop
     */
    static CompletableFuture<MembershipMessage> respond(
            Membership own,
            MemberProof proof,
            JoinRequest request,
            String nickName,
            Map<String, String> facts) {
        Administration issuer = own.administration();
        Optional<Refusal> refusal = issuer.check(request.token(), request.key(), request.name());
        if (refusal.isPresent()) {
            return refuse(request, refusal.get());
        }
        Function<Credential, MembershipMessage> welcome =
                credential ->
                        new MembershipMessage.Welcome(
                                own.identity().founding(),
                                own.identity().certificate().name(),
                                proof,
                                credential,
                                facts);
        if (request.isPreview()) {
            return CompletableFuture.completedFuture(welcome.apply(new Credential(List.of())));
        }
        try {
            Credential credential =
                    issuer.admit(request.token(), request.key(), request.name(), nickName);
            return own.saved()
                    .thenApply(_ -> welcome.apply(credential))
                    .exceptionallyCompose(_ -> refuse(request, Refusal.NOT_STORED));
        } catch (MembershipException _) {
            return refuse(request, Refusal.LOG_FULL);
        }
    }

    private static CompletableFuture<MembershipMessage> refuse(JoinRequest request, Refusal why) {
        LOG.log(Level.INFO, "peer " + request.name() + " may not join: " + why.text());
        return CompletableFuture.completedFuture(new MembershipMessage.Refused(why));
    }
}
