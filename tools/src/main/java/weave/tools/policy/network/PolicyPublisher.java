package weave.tools.policy.network;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import weave.core.policy.Policies;
import weave.gossip.membership.Member;
import weave.gossip.membership.Membership;
import weave.gossip.membership.MembershipException;
import weave.gossip.membership.SignedDocument;
import weave.gossip.mesh.MeshRouter;
import weave.tools.membership.EnrolmentChecks;
import weave.tools.membership.Listing;
import weave.tools.membership.Outcome;
import weave.tools.policy.file.LoadedPolicies;
import weave.tools.policy.file.PolicyException;
import weave.tools.policy.network.HostPolicy.Stamp;
import weave.tools.policy.network.MemberPolicies.Row;
import weave.tools.policy.network.PolicyHistory.Version;
import weave.tools.support.http.RefusalException;
import weave.tools.support.http.Request;
import weave.tools.support.http.Response;

/**
 * Serves {@code weave policy apply} and {@code rollback}. Every check precedes the signature.
 *
 * <pre>
 *   may publish? ─▶ ask the members ─▶ choose ─▶ validate ─▶ may publish? ─▶ sign ─▶ store
 * </pre>
 *
 * @param worker runs one task at a time, which bounds the memory of validations
 */
record PolicyPublisher(MeshRouter mesh, MemberPolicies members, Executor loop, Executor worker) {
    private static final Logger LOG = System.getLogger("weaved.policy");

    /** A member's claim of a higher version is ignored, so that none can use up the numbers. */
    private static final long CLAIM_MAX = 1L << 32;

    /**
     * @param origin for the response, such as {@code , with the content of version 2}
     */
    private record Choice(PolicyText text, String origin) {}

    CompletionStage<Response> apply(Request request) {
        request.expect();
        PolicyText text = refusing(() -> PolicyText.fromBase64(request.body()));
        return publish((_, _) -> new Choice(text, ""));
    }

    CompletionStage<Response> rollback(Request request) {
        request.expect("version");
        OptionalLong wanted = VersionRoutes.version(request);
        return publish((own, rows) -> {
            if (own.policy().isEmpty() && policies(rows).anyMatch(HostPolicy::isInvalid)) {
                throw EnrolmentChecks.conflict(
                        "no valid version is left to roll back to; run `weave policy apply` with"
                                + " a file, or with one that you have checked from `weave policy"
                                + " show`");
            }
            PolicyHistory history = VersionRoutes.history(own.policy());
            Version target =
                    wanted.isPresent()
                            ? VersionRoutes.find(history, wanted.getAsLong())
                            : rollbackTarget(history, rows);
            return new Choice(target.text(), ", with the content of version " + target.number());
        });
    }

    /** If hosts enforce a void version, the newest valid one is the one before it. */
    private static Version rollbackTarget(PolicyHistory history, List<Row> rows) {
        Version newest = history.newest();
        if (policies(rows)
                .anyMatch(host -> host.isInvalid() && host.adopted() >= newest.number())) {
            return newest;
        }
        return history.previous()
                .orElseThrow(() ->
                        EnrolmentChecks.conflict(
                                "no version before %d is kept that differs from it; run `weave"
                                                .formatted(newest.number())
                                        + " policy apply` with a file"));
    }

    private static Stream<HostPolicy> policies(List<Row> rows) {
        return rows.stream().flatMap(row -> row.policy().stream());
    }

    private CompletionStage<Response> publish(BiFunction<Membership, List<Row>, Choice> chooser) {
        Membership own = requireAuthority();
        return members.ask(own)
                .thenComposeAsync(
                        rows -> {
                            Choice choice = chooser.apply(own, rows);
                            return CompletableFuture.supplyAsync(
                                            () -> validate(choice.text()), worker)
                                    .thenComposeAsync(
                                            groups -> sign(own, choice, rows, groups), loop);
                        },
                        loop);
    }

    private Membership requireAuthority() {
        Membership own = EnrolmentChecks.membership(mesh);
        try {
            own.administration().requireAdministrator();
        } catch (MembershipException e) {
            throw EnrolmentChecks.conflict(e.getMessage());
        }
        EnrolmentChecks.requireUpgraded(mesh, "the network's policy");
        return own;
    }

    /** Refuses what a daemon would reject or quarantine. Returns the groups that it names. */
    private static Set<String> validate(PolicyText text) {
        LoadedPolicies loaded = refusing(() -> text.load("the policy"));
        if (loaded.firstError().isPresent()) {
            throw new RefusalException(Response.BAD_REQUEST, loaded.firstError().get());
        }
        return Policies.of(
                        loaded.audited().andTiered(loaded.tiered()),
                        loaded.audited().andPolicies(loaded.policies()),
                        Map.of())
                .hostGroups();
    }

    private static <T> T refusing(Supplier<T> step) {
        try {
            return step.get();
        } catch (PolicyException invalid) {
            throw new RefusalException(Response.BAD_REQUEST, invalid.getMessage());
        }
    }

    private CompletionStage<Response> sign(
            Membership own, Choice choice, List<Row> rows, Set<String> groups) {
        if (!requireAuthority().equals(own)) {
            throw EnrolmentChecks.conflict("this host has changed its network; try again");
        }
        List<Version> earlier = earlier(own);
        Stamp current = Stamp.of(own.policy());
        long above =
                policies(rows)
                        .flatMap(host -> Stream.of(host.stored().version(), host.adopted()))
                        .filter(version -> version < CLAIM_MAX)
                        .reduce(0L, Math::max);
        List<String> notes = new ArrayList<>(warnings(own, rows, groups));
        if (!earlier.isEmpty()
                && earlier.getFirst().text().equals(choice.text())
                && above <= current.version()
                && policies(rows).noneMatch(HostPolicy::isInvalid)) {
            return Outcome.onceSaved(
                    own, "Version " + current.version() + " has this content already", notes);
        }
        try {
            own.administration().publishPolicy(PolicyHistory.encode(choice.text(), earlier), above);
        } catch (MembershipException e) {
            throw EnrolmentChecks.conflict(e.getMessage());
        }
        SignedDocument signed = own.policy().orElseThrow();
        if (!earlier.isEmpty() && PolicyHistory.of(signed).versions().size() == 1) {
            notes.add("warning: the policy is too large to keep earlier versions for a rollback");
        }
        String text = "Applied " + PolicyHistory.name(signed.version()) + choice.origin();
        LOG.log(Level.INFO, text);
        return Outcome.onceSaved(own, text, notes);
    }

    /** An unreadable version must not prevent its replacement. */
    private static List<Version> earlier(Membership own) {
        try {
            return own.policy().map(it -> PolicyHistory.of(it).versions()).orElse(List.of());
        } catch (PolicyException _) {
            return List.of();
        }
    }

    private static List<String> warnings(Membership own, List<Row> rows, Set<String> groups) {
        List<String> notes = new ArrayList<>();
        List<String> empty = new ArrayList<>(groups);
        own.roster().members().stream()
                .filter(Member::isLive)
                .forEach(member -> empty.removeAll(member.groups()));
        if (!empty.isEmpty()) {
            notes.add("warning: no member is in these host groups: " + Listing.some(empty));
        }
        List<String> absent =
                rows.stream().filter(row -> row.policy().isEmpty()).map(Row::host).toList();
        if (!absent.isEmpty()) {
            notes.add("these members get it when they are reachable: " + Listing.some(absent));
        }
        List<String> idle =
                rows.stream()
                        .filter(row -> row.policy().filter(host -> !host.follows()).isPresent())
                        .map(Row::host)
                        .toList();
        if (!idle.isEmpty()) {
            notes.add(
                    "warning: these members enforce it only once weaved has %s: %s"
                            .formatted(NetworkSource.FLAG, Listing.some(idle)));
        }
        return notes;
    }
}
