package weave.tools.membership.join;

import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import weave.core.peer.PeerName;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.Ipam;
import weave.gossip.membership.Member;
import weave.gossip.membership.Membership;
import weave.gossip.membership.MeshMembership.Neighbour;
import weave.gossip.mesh.MeshRouter;
import weave.gossip.mesh.MeshStatus;
import weave.gossip.text.PlainText;
import weave.tools.daemon.Service;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.report.ReportJson;
import weave.tools.membership.EnrolmentChecks;
import weave.tools.mesh.PeersService;
import weave.tools.support.TerminalText;
import weave.tools.support.http.Body;
import weave.tools.support.http.RefusalException;
import weave.tools.support.http.Request;
import weave.tools.support.http.Response;
import weave.tools.support.http.Routes;
import weave.tools.support.task.Failures;

/**
 * The daemon's part of {@code weave join}. On the issuer it describes the network; on the new host
 * it compares that with the host, before the token is used and again before it connects.
 */
public final class JoinService implements Service {
    public static final String NAME = "join";

    /** The status of a conflict that ends by itself if a container has just exited. */
    public static final int ADDRESS_CONFLICT = 423;

    private final NodeConfig config;
    private final IntSupplier mtu;
    private final MeshRouter mesh;
    private final Optional<Ipam> ipam;
    private final Optional<Cidr> ipv6Prefix;
    private final PeersService peers;

    /**
     * @param mesh has not started yet
     */
    public JoinService(
            NodeConfig config,
            IntSupplier mtu,
            MeshRouter mesh,
            Optional<Ipam> ipam,
            Optional<Cidr> ipv6Prefix,
            PeersService peers) {
        this.config = config;
        this.mtu = mtu;
        this.mesh = mesh;
        this.ipam = ipam;
        this.ipv6Prefix = ipv6Prefix;
        this.peers = peers;
        mesh.membership().describeNetworkBy(() -> facts(ipam.map(Ipam::describeRing)).toMap());
        ipam.ifPresent(
                own -> mesh.membership().screenJoinsBy(own::acceptsOffer, own::joinAdmitted));
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public void addRoutes(Routes routes) {
        routes.addForRoot("GET", "/members/join", Body.FORM, this::progress)
                .addForRoot("POST", "/members/join/prepare", Body.FORM, this::prepare)
                .addForRoot("POST", "/members/join/cancel", Body.FORM, this::cancel)
                .addForRoot("POST", "/members/join/complete", Body.FORM, this::complete);
    }

    private NetworkFacts facts(Optional<byte[]> ring) {
        return new NetworkFacts(
                Optional.of(Integer.toString(mtu.getAsInt())),
                true,
                ipv6Prefix.map(Cidr::toString),
                ring);
    }

    private CompletionStage<Response> progress(Request request) {
        request.expect();
        Set<PeerName> members =
                mesh.membership().neighbours().stream()
                        .filter(it -> it.key().isPresent())
                        .map(Neighbour::name)
                        .collect(Collectors.toSet());
        List<MeshStatus.Connection> connections = mesh.ownStatus().connections();
        Optional<Membership> own = mesh.membership().current();
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("IsClone", mesh.identity().yieldedTo().isPresent());
        fields.put("IsSoleFounder", own.filter(JoinService::isSoleFounder).isPresent());
        fields.put("HasMemberNeighbour", !members.isEmpty());
        boolean isListed =
                own.flatMap(it -> it.roster().member(it.identity().key().publicKey()))
                        .filter(Member::isLive)
                        .isPresent();
        // An expired host never receives the list that lacks it.
        fields.put("IsListed", isListed && mesh.membership().rejection().isEmpty());
        fields.put(
                "IsConnected",
                isListed
                        && connections.stream()
                                .filter(it -> it.state() == MeshStatus.State.ESTABLISHED)
                                .anyMatch(it -> members.contains(it.remote())));
        fields.put("AwaitsRing", ipam.filter(Ipam::isJoinPending).isPresent());
        fields.put(
                "HasRingConflict",
                ipam.filter(it -> !it.allocator().status().conflicts().isEmpty()).isPresent());
        fields.put(
                "Errors",
                connections.stream()
                        .filter(it -> it.remote().equals(PeerName.NONE) && !it.error().isBlank())
                        .map(it -> it.address() + ": " + TerminalText.oneLine(it.error()))
                        .limit(3)
                        .toList());
        return CompletableFuture.completedStage(Response.json(ReportJson.renderValue(fields)));
    }

    private static boolean isSoleFounder(Membership own) {
        var key = own.identity().key().publicKey();
        return own.identity().credential().path().isEmpty()
                && own.roster().members().stream()
                        .noneMatch(it -> it.isLive() && !it.key().equals(key));
    }

    private CompletionStage<Response> prepare(Request request) {
        request.expect("issuer", "fact");
        EnrolmentChecks.requireNoCluster(config);
        if (!mesh.hasBegun() || ipam.filter(it -> it.allocator().isChecking()).isPresent()) {
            throw new RefusalException(
                    Response.SERVICE_UNAVAILABLE, "weaved is still starting; see weave status");
        }
        NetworkFacts theirs = factsIn(request);
        PeerName issuer = issuerIn(request);
        if (!isMetOnlyByLists()) {
            EnrolmentChecks.requireNoneCutOff(mesh, config, issuer::equals);
        }
        Optional<String> mismatch =
                theirs.mismatch(facts(Optional.empty()), config.isMtuAutomatic());
        if (mismatch.isPresent()) {
            throw EnrolmentChecks.conflict(mismatch.get());
        }
        return CompletableFuture.completedStage(
                ipam.flatMap(own -> theirs.ring().flatMap(own::prepareJoin))
                        .map(objection -> Response.refusal(ADDRESS_CONFLICT, objection))
                        .orElseGet(() -> Response.text(Response.OK, offerTo(issuer))));
    }

    /**
     * Whether this host has nothing to lose by leaving its unencrypted peers: it has no address in
     * use, and a peer source or a peer that it cannot reach. New hosts with one list find each
     * other before they join, and each would otherwise wait for the others.
     */
    private boolean isMetOnlyByLists() {
        boolean hasSource = !mesh.given().containsAll(mesh.ownStatus().targets());
        return ipam.map(own ->
                        own.allocator().all().isEmpty()
                                && own.allocator().unfiledHolders().isEmpty()
                                && (hasSource || !mesh.missingPeers().isEmpty()))
                .orElse(hasSource);
    }

    private String offerTo(PeerName issuer) {
        byte[] offer = ipam.map(own -> own.offerRing(issuer)).orElseGet(Ipam::offerWithoutIpam);
        return Base64.getUrlEncoder().encodeToString(offer);
    }

    private static PeerName issuerIn(Request request) {
        String name = request.one("issuer", "a peer name");
        if (!PlainText.isMac(name)) {
            throw new RefusalException(Response.BAD_REQUEST, "issuer: want a peer name");
        }
        return PlainText.peerName(name);
    }

    private CompletionStage<Response> cancel(Request request) {
        request.expect();
        ipam.ifPresent(Ipam::cancelJoin);
        return CompletableFuture.completedStage(Response.text(Response.OK, ""));
    }

    private CompletionStage<Response> complete(Request request) {
        request.expect("address", "fact");
        String address = request.one("address", "host[:port]");
        return ipam.flatMap(own -> factsIn(request).ring().map(own::completeJoin))
                .orElse(CompletableFuture.completedFuture(null))
                .handle((_, failure) ->
                        failure == null
                                ? peers.connectToIssuer(address, config.port())
                                : CompletableFuture.completedStage(
                                        Response.refusal(
                                                Response.CONFLICT,
                                                "this host is a member, but has not connected: "
                                                        + Failures.cause(failure).getMessage())))
                .thenCompose(response -> response);
    }

    /** Each is {@code name=value}. */
    private static NetworkFacts factsIn(Request request) {
        Map<String, String> facts = new HashMap<>();
        for (String fact : request.exact("fact")) {
            String[] parts = fact.split("=", 2);
            facts.put(parts[0], parts.length == 2 ? parts[1] : "");
        }
        return NetworkFacts.of(facts);
    }
}
