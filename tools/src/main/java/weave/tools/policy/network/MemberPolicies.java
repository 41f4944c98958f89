package weave.tools.policy.network;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import weave.core.peer.PeerName;
import weave.gossip.membership.Member;
import weave.gossip.membership.Membership;
import weave.gossip.mesh.ControlLoop;
import weave.gossip.mesh.MeshRouter;
import weave.gossip.query.MeshQuery;
import weave.tools.policy.file.PolicyDigest;
import weave.tools.policy.network.HostPolicy.Stamp;
import weave.tools.policy.source.PolicySource;
import weave.tools.policy.source.PolicySource.Snapshot;
import weave.tools.support.task.Failures;

/** Asks all members which policy they store and enforce, and responds to their queries. */
final class MemberPolicies {
    private static final String CHANNEL = "weaved-policy";

    private final MeshRouter mesh;
    private final Optional<PolicySource> source;
    private final Supplier<Optional<String>> trouble;
    private final Executor worker;
    private final MeshQuery peers;

    /** The file's policies when they were last hashed. Used on the worker. */
    private WeakReference<Snapshot> hashed = new WeakReference<>(null);

    private String fileDigest = "";

    /**
     * One member.
     *
     * @param policy empty if it has not responded
     * @param failure why it has not; empty otherwise
     */
    record Row(String host, Optional<HostPolicy> policy, String failure) {}

    /**
     * @param mesh has not started yet
     * @param source of this host's policies: its file, or the network
     * @param trouble why those are not enforced as they should be
     * @param worker runs one task at a time
     */
    MemberPolicies(
            MeshRouter mesh,
            ControlLoop loop,
            Optional<PolicySource> source,
            Supplier<Optional<String>> trouble,
            Executor worker) {
        this.mesh = mesh;
        this.source = source;
        this.trouble = trouble;
        this.worker = worker;
        peers = MeshQuery.join(mesh, loop, CHANNEL, _ -> local().thenApply(HostPolicy::encode));
    }

    Optional<NetworkSource> network() {
        return source.filter(NetworkSource.class::isInstance).map(NetworkSource.class::cast);
    }

    /** On the control loop. */
    private CompletableFuture<HostPolicy> local() {
        Optional<Membership> own = mesh.membership().current();
        Stamp stored = Stamp.of(own.flatMap(Membership::policy));
        Optional<NetworkSource> network = network();
        Stamp enforced = Stamp.of(network.flatMap(NetworkSource::enforced));
        boolean isInvalid = network.filter(NetworkSource::isInvalid).isPresent();
        long adopted = Stamp.of(network.flatMap(NetworkSource::adopted)).version();
        // A host without any version needs no further reason.
        Optional<String> problem =
                network.flatMap(NetworkSource::rejection)
                        .or(() -> trouble.get().filter(_ -> network.isEmpty() || adopted > 0));
        return own.map(Membership::saved)
                .orElseGet(() -> CompletableFuture.completedFuture(null))
                .handleAsync(
                        (_, failure) ->
                                new HostPolicy(
                                        stored,
                                        network.isPresent(),
                                        enforced,
                                        isInvalid,
                                        adopted,
                                        network.isPresent() ? "" : fileDigest(),
                                        failure == null
                                                ? problem.orElse("")
                                                : Failures.cause(failure).getMessage()),
                        worker);
    }

    private String fileDigest() {
        Optional<Snapshot> now = source.map(PolicySource::snapshot);
        if (now.isPresent() && !hashed.refersTo(now.get())) {
            fileDigest =
                    PolicyDigest.of(now.get().policies(), now.get().tiered(), now.get().audited());
            hashed = new WeakReference<>(now.get());
        }
        return fileDigest;
    }

    /** A row for each live member. Called on the control loop; completed on any thread. */
    CompletionStage<List<Row>> ask(Membership own) {
        Map<PeerName, String> others = new HashMap<>();
        own.roster().members().stream()
                .filter(Member::isLive)
                .forEach(member -> others.put(member.name(), own.renamed(member).nickName()));
        others.remove(mesh.name());
        String self = mesh.peers().self().nickName();
        Set<PeerName> outdated =
                mesh.membership().outdated().stream()
                        .map(Member::name)
                        .filter(name -> mesh.peers().find(name).isPresent())
                        .collect(Collectors.toSet());
        return peers.ask(name -> others.containsKey(name) && !outdated.contains(name), new byte[0])
                .thenCombine(
                        local(),
                        (replies, here) -> {
                            List<Row> rows = rows(others, outdated, replies);
                            rows.add(new Row(self, Optional.of(here), ""));
                            rows.sort(Comparator.comparing(Row::host));
                            return rows;
                        });
    }

    private static List<Row> rows(
            Map<PeerName, String> members, Set<PeerName> outdated, List<MeshQuery.Reply> replies) {
        Map<PeerName, Row> rows = new HashMap<>();
        members.forEach((name, host) -> {
            String failure = outdated.contains(name) ? "needs an upgrade" : "unreachable";
            rows.put(name, new Row(host, Optional.empty(), failure));
        });
        for (MeshQuery.Reply reply : replies) {
            Optional<HostPolicy> policy = reply.body().flatMap(HostPolicy::decode);
            String failure =
                    reply.body().isPresent()
                            ? "malformed response"
                            : "unreachable: " + reply.failure();
            rows.put(
                    reply.peer(),
                    new Row(members.get(reply.peer()), policy, policy.isPresent() ? "" : failure));
        }
        return new ArrayList<>(rows.values());
    }
}
