package weave.tools.membership;

import java.net.InetAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import weave.gossip.membership.Administration.TokenTerms;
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
        request.expect("seconds", "reusable", "admin", "address");
        Duration lifetime = Duration.ofSeconds(request.number("seconds", 1, SECONDS_MAX));
        boolean isReusable = request.flag("reusable");
        boolean isAdmin = request.flag("admin");
        List<String> given = request.all("address").stream().map(this::checked).toList();
        if (given.size() > JoinToken.ADDRESSES_MAX) {
            throw new RefusalException(
                    Response.BAD_REQUEST, "--address: at most " + JoinToken.ADDRESSES_MAX);
        }
        List<InetAddress> seen = observed.get();
        return CompletableFuture.supplyAsync(
                        () -> given.isEmpty() ? addresses.choose(seen) : given, worker)
                .thenComposeAsync(
                        chosen -> invite(new TokenTerms(lifetime, isReusable, isAdmin, chosen)),
                        loop);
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

    private CompletionStage<Response> invite(TokenTerms terms) {
        if (terms.addresses().isEmpty()) {
            throw EnrolmentChecks.conflict(
                    "this host has no address that others could dial; give one with --address");
        }
        boolean isFirst = mesh.membership().current().isEmpty() && !enrolment.isChanging();
        return enrolment.currentOrFounded().thenCompose(own -> issue(own, terms, isFirst));
    }

    private CompletionStage<Response> issue(Membership own, TokenTerms terms, boolean isFirst) {
        JoinToken token;
        try {
            token = own.administration().invite(terms, new SecureRandom());
        } catch (MembershipException e) {
            throw EnrolmentChecks.conflict(e.getMessage());
        }
        List<String> notes = new ArrayList<>();
        if (isFirst) {
            notes.add(
                    "founded network %s; this host is its administrator"
                            .formatted(token.network().abbreviated()));
        }
        notes.add(
                "%s admits %s%s within %s, at %s"
                        .formatted(
                                token,
                                terms.isReusable() ? "any number of hosts" : "one host",
                                terms.isForAdministrator() ? " as administrator" : "",
                                Listing.rough(terms.lifetime()),
                                String.join(" or ", terms.addresses())));
        // A host that joins is refused while the log is unwritable, so the token is withheld.
        return own.saved()
                .handle((_, failure) ->
                        failure == null
                                ? new Outcome("weave join " + token.reveal(), notes, true)
                                        .response()
                                : Response.refusal(
                                        Response.SERVICE_UNAVAILABLE,
                                        Failures.cause(failure).getMessage()
                                                + "; repair that, and repeat the command"));
    }

    CompletionStage<Response> list(Request request) {
        request.expect();
        Roster roster = EnrolmentChecks.membership(mesh).roster();
        Instant now = clock.instant();
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("ID", "ISSUER", "USE", "ROLE", "JOINED", "EXPIRES IN"));
        for (IssuedToken token : usable(roster, now)) {
            rows.add(
                    List.of(
                            token.label(),
                            MemberNames.nickNameOf(roster, token.issuer()),
                            token.invitation().isReusable() ? "reusable" : "single",
                            token.invitation().isForAdministrator() ? "administrator" : "member",
                            Integer.toString(token.uses()),
                            Listing.rough(Duration.between(now, token.invitation().expires()))));
        }
        String text = rows.size() == 1 ? "No token is valid.\n" : Listing.table(rows);
        return CompletableFuture.completedStage(Response.text(Response.OK, text));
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
                                                .formatted(it.label())
                                        + " until it hears of this")
                        .toList();
        return Outcome.onceSaved(own, "Withdrew token " + token.label(), notes);
    }
}
