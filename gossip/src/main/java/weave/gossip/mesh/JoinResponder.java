package weave.gossip.mesh;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import weave.gossip.join.DocumentFeatures;
import weave.gossip.join.JoinOffer;
import weave.gossip.join.JoinRequest;
import weave.gossip.join.MemberProof;
import weave.gossip.join.MembershipMessage;
import weave.gossip.membership.Administration;
import weave.gossip.membership.Applicant;
import weave.gossip.membership.Credential;
import weave.gossip.membership.Membership;
import weave.gossip.membership.MembershipException;
import weave.gossip.membership.Refusal;
import weave.gossip.wire.Features;

/** Answers a proved {@link JoinRequest}. A certificate is sent only once it is on disk. */
final class JoinResponder {
    private static final Logger LOG = System.getLogger(MeshRouter.LOGGER);

    /** See {@link MemberConnections#screenJoinsBy}. */
    record Screen(Predicate<byte[]> fits, Consumer<byte[]> admitted) {}

    private JoinResponder() {}

    /**
     * @param proof this host's, for the connection of the request
     * @return completed on the control loop
     */
    static CompletableFuture<MembershipMessage> respond(
            Membership own,
            MemberProof proof,
            JoinRequest request,
            Features features,
            MemberConnections members) {
        Administration issuer = own.administration();
        Applicant host = DocumentFeatures.applicant(request, features);
        Optional<Refusal> refusal = issuer.check(request.token(), host);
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
                                members.facts());
        if (request.isPreview()) {
            return CompletableFuture.completedFuture(welcome.apply(new Credential(List.of())));
        }
        // If the disk fails, no certificate must have used the token up or taken the name.
        return own.saveAgain()
                .thenCompose(_ ->
                        admit(
                                own,
                                request,
                                host,
                                JoinOffer.in(features),
                                members.screen(),
                                welcome))
                .exceptionallyCompose(_ -> refuse(request, Refusal.NOT_STORED));
    }

    private static CompletableFuture<MembershipMessage> admit(
            Membership own,
            JoinRequest request,
            Applicant host,
            byte[] offer,
            Screen screen,
            Function<Credential, MembershipMessage> welcome) {
        Administration issuer = own.administration();
        if (!screen.fits().test(offer)) {
            return refuse(request, Refusal.OTHER_RING);
        }
        try {
            Credential credential = issuer.admit(request.token(), host);
            screen.admitted().accept(offer);
            return own.saved().thenApply(_ -> welcome.apply(credential));
        } catch (MembershipException _) {
            return refuse(request, issuer.check(request.token(), host).orElse(Refusal.LOG_FULL));
        }
    }

    private static CompletableFuture<MembershipMessage> refuse(JoinRequest request, Refusal why) {
        LOG.log(Level.INFO, "peer " + request.name() + " may not join: " + why.text());
        return CompletableFuture.completedFuture(new MembershipMessage.Refused(why));
    }
}
