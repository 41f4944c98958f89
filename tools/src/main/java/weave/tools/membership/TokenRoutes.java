package weave.tools.membership;

import java.net.InetAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import weave.gossip.membership.Administration.TokenTerms;
import weave.gossip.membership.Grant;
import weave.gossip.membership.IssuedToken;
import weave.gossip.membership.JoinToken;
import weave.gossip.membership.Membership;
import weave.gossip.membership.MembershipException;
import weave.gossip.membership.Roster;
import weave.gossip.mesh.MeshRouter;
import weave.gossip.mesh.PeerSyntax;
import weave.tools.support.http.RefusalException;
import weave.tools.support.http.Request;
import weave.tools.support.http.Response;
import weave.tools.support.task.Failures;

/**
 * Issues, lists and withdraws tokens.
 *
 * @param observed this host's addresses as peers beyond a NAT see them; read on the control loop
 * @param worker runs blocking jobs
 */
record TokenRoutes(
        MeshRouter mesh,
        Enrolment enrolment,
        DialAddresses addresses,
        Supplier<List<InetAddress>> observed,
        Executor loop,
        Executor worker,
        InstantSource clock) {
    private static final int SECONDS_MAX = 3650 * 86_400;
    private static final int ID_LENGTH_MIN = 4;

    CompletionStage<Response> invite(Request request) {
        request.expect(
                "seconds", "reusable", "admin", "address", "group", "ephemeral", "new-network");
        Duration lifetime = Duration.ofSeconds(request.number("seconds", 1, SECONDS_MAX));
        boolean isReusable = request.flag("reusable");
        boolean isAdmin = request.flag("admin");
        boolean isNewNetwork = request.flag("new-network");
        Grant grant = grantIn(request);
        if (isAdmin && grant.isEphemeral()) {
            throw new RefusalException(
                    Response.BAD_REQUEST, "an ephemeral host cannot be an administrator");
        }
        List<String> given = request.all("address").stream().map(this::checked).toList();
        if (given.size() > JoinToken.ADDRESSES_MAX) {
            throw new RefusalException(
                    Response.BAD_REQUEST, "--address: at most " + JoinToken.ADDRESSES_MAX);
        }
        List<InetAddress> seen = observed.get();
        return CompletableFuture.supplyAsync(
                        () -> given.isEmpty() ? addresses.choose(seen) : given, worker)
                .thenComposeAsync(
                        chosen ->
                                invite(
                                        new TokenTerms(
                                                lifetime, isReusable, isAdmin, chosen, grant),
                                        isNewNetwork),
                        loop);
    }

    private static Grant grantIn(Request request) {
        Optional<Duration> absence =
                request.all("ephemeral").isEmpty()
                        ? Optional.empty()
                        : Optional.of(
                                Duration.ofSeconds(request.number("ephemeral", 1, SECONDS_MAX)));
        try {
            return Grant.of(request.all("group"), absence);
        } catch (MembershipException e) {
            throw new RefusalException(Response.BAD_REQUEST, "--group: " + e.getMessage());
        }
    }

    private String checked(String address) {
        return PeerSyntax.unresolved(address, addresses.config().port())
                .filter(it -> PeerSyntax.isValid(address) && it.getPort() > 0)
                .map(DialAddresses::text)
                .filter(text -> text.matches("[\\w.:\\[\\]-]{1,261}"))
                .orElseThrow(() ->
                        new RefusalException(
                                Response.BAD_REQUEST,
                                "--address: want host[:port], at which others reach this host"));
    }

    private CompletionStage<Response> invite(TokenTerms terms, boolean isNewNetwork) {
        if (terms.addresses().isEmpty()) {
            throw EnrolmentChecks.conflict(
                    "this host has no address that others could dial; give one with --address");
        }
        if (isNewNetwork && enrolment.needsReplacing()) {
            return enrolment
                    .refound()
                    .thenCompose(own ->
                            issue(
                                    own,
                                    terms,
                                    List.of(
                                            founded(own),
                                            "the other hosts are cut off from this one until they"
                                                + " join; their containers keep their addresses"),
                                    true));
        }
        if (!terms.grant().equals(Grant.NONE)) {
            EnrolmentChecks.requireUpgraded(
                    mesh, terms.grant().isEphemeral() ? "--ephemeral" : "--group");
        }
        boolean isFirst = mesh.membership().current().isEmpty() && !enrolment.isChanging();
        return enrolment
                .currentOrFounded()
                .thenCompose(own ->
                        issue(
                                own,
                                terms,
                                isFirst ? List.of(founded(own)) : List.of(),
                                isNewNetwork));
    }

    private static String founded(Membership own) {
        return "founded network %s; this host is its administrator%s"
                .formatted(
                        own.identity().network().abbreviated(),
                        Listing.inGroups(own.identity().certificate().grant().groups()));
    }

    /** A host that joins is refused while the log is unwritable, so no token is issued then. */
    private static CompletionStage<Response> issue(
            Membership own, TokenTerms terms, List<String> firstNotes, boolean isReplacing) {
        MemberRoutes.change(own.administration()::requireAdministrator);
        return stored(own.saveAgain())
                .thenApply(_ -> sign(own, terms, firstNotes, isReplacing))
                .thenCompose(outcome -> stored(own.saved()).thenApply(_ -> outcome.response()));
    }

    private static CompletableFuture<Void> stored(CompletableFuture<Void> save) {
        return save.exceptionally(failure -> {
            throw new RefusalException(
                    Response.SERVICE_UNAVAILABLE,
                    Failures.cause(failure).getMessage() + "; repair that, and repeat the command");
        });
    }

    private static Outcome sign(
            Membership own, TokenTerms terms, List<String> firstNotes, boolean isReplacing) {
        JoinToken token;
        try {
            token = own.administration().invite(terms, new SecureRandom());
        } catch (MembershipException e) {
            throw EnrolmentChecks.conflict(e.getMessage());
        }
        List<String> notes = new ArrayList<>(firstNotes);
        notes.add(
                "%s admits %s%s%s within %s, at %s"
                        .formatted(
                                token,
                                terms.isReusable() ? "any number of hosts" : "one host",
                                terms.isForAdministrator() ? " as administrator" : "",
                                Listing.inGroups(terms.grant().groups()),
                                Listing.rough(terms.lifetime()),
                                String.join(" or ", terms.addresses())));
        terms.grant()
                .absence()
                .ifPresent(time ->
                        notes.add(
                                "its hosts lose their membership and addresses after an absence of "
                                        + Listing.rough(time)));
        String command = isReplacing ? "weave join --replace " : "weave join ";
        return new Outcome(command + token.reveal(), notes, true);
    }

    CompletionStage<Response> list(Request request) {
        request.expect();
        Membership own = EnrolmentChecks.membership(mesh);
        Instant now = clock.instant();
        List<List<String>> rows = new ArrayList<>();
        rows.add(
                List.of(
                        "ID",
                        "ISSUER",
                        "USE",
                        "ROLE",
                        "JOINED",
                        "EXPIRES IN",
                        "GROUPS",
                        "ABSENCE"));
        for (IssuedToken token : usable(own.roster(), now)) {
            Grant grant = token.invitation().grant();
            rows.add(
                    List.of(
                            token.label(),
                            MemberNames.nickNameOf(own, token.issuer()),
                            token.invitation().isReusable() ? "reusable" : "single",
                            roleOf(token),
                            Integer.toString(token.uses()),
                            Listing.rough(Duration.between(now, token.invitation().expires())),
                            String.join(",", grant.groups()),
                            grant.absence().map(Listing::rough).orElse("")));
        }
        String text =
                rows.size() == 1
                        ? "No token is valid.\n"
                        : Listing.table(Listing.withoutEmptyColumns(rows));
        return CompletableFuture.completedStage(Response.text(Response.OK, text));
    }

    private static String roleOf(IssuedToken token) {
        if (token.invitation().isForAdministrator()) {
            return "administrator";
        }
        return token.invitation().grant().isEphemeral() ? "ephemeral" : "member";
    }

    /** The tokens that would admit a host, going by this host's clock. */
    static List<IssuedToken> usable(Roster roster, Instant now) {
        return roster.tokens().stream().filter(it -> it.refusalAt(now).isEmpty()).toList();
    }

    CompletionStage<Response> withdraw(Request request) {
        request.expect("id");
        String id = request.one("id", "a token's ID").toLowerCase(Locale.ROOT);
        Membership own = EnrolmentChecks.membership(mesh);
        List<IssuedToken> found =
                own.roster().tokens().stream()
                        .filter(it -> id.length() >= ID_LENGTH_MIN && it.label().startsWith(id))
                        .toList();
        if (found.size() != 1) {
            // The argument is not repeated, because it may be a token.
            throw EnrolmentChecks.conflict(
                    (found.isEmpty() ? "no token has" : "several tokens have")
                            + " this ID; see `weave invite --list`");
        }
        IssuedToken token = found.getFirst();
        if (!token.isWithdrawn()) {
            MemberRoutes.change(() -> own.administration().withdraw(token));
        }
        List<String> notes =
                own.roster().member(token.issuer()).stream()
                        .filter(it -> it.isLive() && mesh.peers().find(it.name()).isEmpty())
                        .map(it ->
                                "warning: its issuer %s is not connected, and accepts the token"
                                                .formatted(own.renamed(it).label())
                                        + " until it hears of this")
                        .toList();
        return Outcome.onceSaved(own, "Withdrew token " + token.label(), notes);
    }
}
