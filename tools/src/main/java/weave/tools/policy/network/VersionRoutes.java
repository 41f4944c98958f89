package weave.tools.policy.network;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Collectors;
import weave.gossip.membership.Membership;
import weave.gossip.membership.SignedDocument;
import weave.gossip.mesh.MeshRouter;
import weave.tools.membership.EnrolmentChecks;
import weave.tools.membership.Outcome;
import weave.tools.policy.file.PolicyDigest;
import weave.tools.policy.file.PolicyException;
import weave.tools.policy.network.HostPolicy.Stamp;
import weave.tools.policy.network.PolicyHistory.Version;
import weave.tools.support.TerminalText;
import weave.tools.support.http.RefusalException;
import weave.tools.support.http.Request;
import weave.tools.support.http.Response;

/** Serves {@code weave policy show} and the members' part of {@code weave policy status}. */
final class VersionRoutes {
    private static final String NONE =
            "the network has no valid policy; run `weave policy apply FILE` on an administrator";

    private final MeshRouter mesh;
    private final MemberPolicies members;
    private final Executor worker;

    // Used on the worker.
    private Stamp hashed = Stamp.NONE;
    private Optional<String> digest = Optional.empty();

    /**
     * @param worker runs one task at a time
     */
    VersionRoutes(MeshRouter mesh, MemberPolicies members, Executor worker) {
        this.mesh = mesh;
        this.members = members;
        this.worker = worker;
    }

    /** The optional parameter {@code version}. */
    static OptionalLong version(Request request) {
        if (request.all("version").isEmpty()) {
            return OptionalLong.empty();
        }
        String text = request.one("version", "a version's number");
        if (!text.matches("[0-9]{1,18}")) {
            throw new RefusalException(Response.BAD_REQUEST, "version: want a version's number");
        }
        return OptionalLong.of(Long.parseLong(text));
    }

    static PolicyHistory history(Optional<SignedDocument> document) {
        try {
            return PolicyHistory.of(document.orElseThrow(() -> EnrolmentChecks.conflict(NONE)));
        } catch (PolicyException unusable) {
            throw EnrolmentChecks.conflict(unusable.getMessage());
        }
    }

    static Version find(PolicyHistory history, long number) {
        return history.find(number)
                .orElseThrow(() ->
                        EnrolmentChecks.conflict(
                                "version %d is not kept; see `weave policy show --list`"
                                        .formatted(number)));
    }

    /** One version's {@link PolicyText}. */
    CompletionStage<Response> show(Request request) {
        request.expect("version");
        OptionalLong wanted = version(request);
        return respond(history ->
                (wanted.isPresent() ? find(history, wanted.getAsLong()) : history.newest())
                        .text()
                        .toBase64());
    }

    CompletionStage<Response> list(Request request) {
        request.expect();
        return respond(history ->
                history.versions().stream()
                        .map(one -> "%-7d  %s\n".formatted(one.number(), time(one.time())))
                        .collect(Collectors.joining("", "VERSION  APPLIED\n", "")));
    }

    /** Without a valid version the enforced one is shown, so that it can be checked and reused. */
    private CompletionStage<Response> respond(Function<PolicyHistory, String> text) {
        Optional<SignedDocument> valid = EnrolmentChecks.membership(mesh).policy();
        Optional<SignedDocument> shown =
                valid.or(() -> members.network().flatMap(NetworkSource::enforced));
        List<String> notes =
                valid.isPresent()
                        ? List.of()
                        : List.of(
                                "warning: the network has no valid policy; this is from the invalid"
                                        + " version that this host enforces, so check it");
        return CompletableFuture.completedStage(
                new Outcome(text.apply(history(shown)), notes, true).response());
    }

    private static Instant time(Instant exact) {
        return exact.truncatedTo(ChronoUnit.SECONDS);
    }

    CompletionStage<Response> status(Request request) {
        request.expect();
        Membership own = NetworkPolicyService.membership(mesh);
        Optional<SignedDocument> newest = own.policy();
        String heading =
                newest.map(it ->
                                "version %d, applied at %s on %s"
                                        .formatted(it.version(), time(it.time()), author(own, it)))
                        .orElse("no valid version; see weave policy apply --help");
        return members.ask(own)
                .thenApplyAsync(
                        rows ->
                                new StatusTable(rows, Stamp.of(newest), () -> digest(newest))
                                        .text(),
                        worker)
                .thenApply(table ->
                        Response.text(Response.OK, "network policy: " + heading + "\n" + table));
    }

    private static String author(Membership own, SignedDocument document) {
        return TerminalText.oneLine(
                own.roster()
                        .member(document.author())
                        .map(it -> own.renamed(it).nickName())
                        .orElseGet(document.author()::abbreviated));
    }

    private Optional<String> digest(Optional<SignedDocument> document) {
        if (!Stamp.of(document).equals(hashed)) {
            hashed = Stamp.of(document);
            try {
                digest =
                        document.map(it -> PolicyHistory.of(it).newest().text().load("the policy"))
                                .map(it ->
                                        PolicyDigest.of(it.policies(), it.tiered(), it.audited()));
            } catch (PolicyException _) {
                digest = Optional.empty();
            }
        }
        return digest;
    }
}
