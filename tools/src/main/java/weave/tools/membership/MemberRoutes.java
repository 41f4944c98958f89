package weave.tools.membership;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import weave.gossip.membership.HostIdentity;
import weave.gossip.membership.IssuedToken;
import weave.gossip.membership.LogRecord;
import weave.gossip.membership.Member;
import weave.gossip.membership.Membership;
import weave.gossip.membership.MembershipException;
import weave.gossip.membership.Roster;
import weave.gossip.mesh.MeshRouter;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.report.ReportJson;
import weave.tools.support.http.RefusalException;
import weave.tools.support.http.Request;
import weave.tools.support.http.Response;

/** Installs this host's identity; lists and revokes members, and changes their roles. */
record MemberRoutes(
        NodeConfig config,
        MeshRouter mesh,
        Enrolment enrolment,
        LastSeen seen,
        InstantSource clock) {
    private static final int RECORD_ID_MIN = 6;

    /** A command of an administrator. */
    interface Change {
        void apply() throws MembershipException;
    }

    static void change(Change change) {
        try {
            change.apply();
        } catch (MembershipException e) {
            throw EnrolmentChecks.conflict(e.getMessage());
        }
    }

    /** What {@code weave} needs to know of this host before it changes its identity. */
    CompletionStage<Response> host(Request request) {
        request.expect();
        Optional<Membership> own = mesh.membership().current();
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("Name", mesh.name().toString());
        fields.put("NickName", config.nickname());
        fields.put("Network", own.map(it -> it.identity().network().toString()).orElse(""));
        fields.put("Role", own.map(MemberNames::ownRole).orElse(""));
        fields.put("IdentityFile", config.identity().file().toString());
        fields.put(
                "DepartureFile",
                MemberFiles.of(config).departure().path().toAbsolutePath().toString());
        fields.put("HasFlag", config.identity().isRequired());
        fields.put("FlagsFile", config.identity().flagsFile().map(Object::toString).orElse(""));
        return CompletableFuture.completedStage(Response.json(ReportJson.renderValue(fields)));
    }

    CompletionStage<Response> install(Request request) {
        HostIdentity identity;
        try {
            identity = HostIdentity.decode(Base64.getMimeDecoder().decode(request.body()));
        } catch (IllegalArgumentException | MembershipException _) {
            throw new RefusalException(Response.BAD_REQUEST, "the body is not a valid identity");
        }
        return enrolment.install(identity).thenApply(_ -> Response.text(Response.OK, ""));
    }

    CompletionStage<Response> list(Request request) {
        request.expect("all", "json");
        MemberList list =
                MemberList.of(EnrolmentChecks.membership(mesh), mesh, seen, request.flag("all"));
        return render(request, list, () -> list.text(clock.instant()));
    }

    CompletionStage<Response> records(Request request) {
        request.expect("json");
        List<RecordRow> rows = RecordRow.of(EnrolmentChecks.membership(mesh));
        return render(request, rows, () -> RecordRow.table(rows));
    }

    private static CompletionStage<Response> render(
            Request request, Object value, Supplier<String> text) {
        return CompletableFuture.completedStage(
                request.flag("json")
                        ? Response.json(ReportJson.renderValue(value))
                        : Response.text(Response.OK, text.get()));
    }

    CompletionStage<Response> promote(Request request) {
        request.expect("host");
        Membership own = EnrolmentChecks.membership(mesh);
        Member member = named(own, request);
        change(() -> own.administration().promote(member));
        return Outcome.onceSaved(own, member.label() + " is an administrator now", isolation(own));
    }

    CompletionStage<Response> demote(Request request) {
        request.expect("host");
        Membership own = EnrolmentChecks.membership(mesh);
        Member member = named(own, request);
        Roster before = own.roster();
        change(() -> own.administration().demote(member));
        List<String> notes = new ArrayList<>(endedTokens(before, member));
        notes.addAll(isolation(own));
        return Outcome.onceSaved(own, member.label() + " is no longer an administrator", notes);
    }

    CompletionStage<Response> revoke(Request request) {
        request.expect("host", "last-record");
        Membership own = EnrolmentChecks.membership(mesh);
        Roster before = own.roster();
        Member member = named(own, request);
        boolean hadPolicy = own.policy().isPresent();
        String text = "Revoked " + member.label() + ", key " + member.key().abbreviated();
        if (!request.all("last-record").isEmpty()) {
            LogRecord last = record(before, request.one("last-record", "a record's ID"));
            change(() -> own.administration().revokeAfter(member, last));
        } else if (member.status() == Member.Status.REVOKED) {
            // A repeated command succeeds, and tries again to store the record.
            text = member.label() + " is revoked already";
        } else {
            change(() -> own.administration().revoke(member));
        }
        List<String> notes = new ArrayList<>(consequences(before, own, member));
        notes.addAll(endedTokens(before, member));
        if (hadPolicy && own.policy().isEmpty()) {
            notes.add(
                    "warning: the network's policy is void, but hosts keep enforcing it; replace it"
                            + " with `weave policy apply`");
        }
        notes.addAll(waysBack(own));
        notes.addAll(isolation(own));
        if (own.roster().holderOf(member.name()).isEmpty()
                && member.status() != Member.Status.LEFT) {
            notes.add(
                    "its container addresses stay reserved; when its containers have stopped, run"
                            + " `weave rmpeer %s` on one administrator".formatted(member.name()));
        }
        return Outcome.onceSaved(own, text, notes);
    }

    private static Member named(Membership own, Request request) {
        if (MemberNames.self(own).isEmpty()) {
            throw EnrolmentChecks.conflict(
                    "this host has not received the network's records yet; see `weave status"
                            + " connections`");
        }
        return MemberNames.find(own, request.one("host", "a member's name or key"));
    }

    private static LogRecord record(Roster roster, String id) {
        String prefix = id.toLowerCase(Locale.ROOT);
        List<LogRecord> found =
                roster.records().stream()
                        .filter(it -> it.id().toString().startsWith(prefix))
                        .toList();
        if (found.size() != 1 || id.length() < RECORD_ID_MIN) {
            throw EnrolmentChecks.conflict(
                    "--last-record: want the ID of one record, from `weave members --records`");
        }
        return found.getFirst();
    }

    /** What the revocation of an administrator means for other hosts. */
    private static List<String> consequences(Roster before, Membership own, Member revoked) {
        List<String> lost = new ArrayList<>();
        List<String> restored = new ArrayList<>();
        List<String> kept = new ArrayList<>();
        // A void list of ephemeral hosts leaves no entries behind.
        before.members().stream()
                .filter(it -> it.isLive() && own.roster().member(it.key()).isEmpty())
                .forEach(it -> lost.add(own.renamed(it).nickName()));
        for (Member now : own.roster().members().stream().map(own::renamed).toList()) {
            boolean wasLive = before.member(now.key()).filter(Member::isLive).isPresent();
            if (wasLive && !now.isLive() && !now.key().equals(revoked.key())) {
                lost.add(now.nickName());
            } else if (!wasLive && now.isLive()) {
                restored.add(now.nickName());
            } else if (now.isLive() && now.invitedBy().equals(revoked.key())) {
                kept.add(now.nickName());
            }
        }
        List<String> notes = new ArrayList<>();
        if (!lost.isEmpty()) {
            notes.add(
                    "warning: these hosts lose their certificates and must join again: "
                            + Listing.some(lost));
        }
        if (!restored.isEmpty()) {
            notes.add("these hosts are members again: " + Listing.some(restored));
        }
        if (!kept.isEmpty()) {
            notes.add(
                    "hosts that it invited stay members: %s; if its key was stolen, see `weave"
                                    .formatted(Listing.some(kept))
                            + " revoke --help` on --last-record");
        }
        return notes;
    }

    /** A line for each token that worked until its issuer lost its role. */
    private List<String> endedTokens(Roster before, Member issuer) {
        return TokenRoutes.usable(before, clock.instant()).stream()
                .filter(it -> it.issuer().equals(issuer.key()))
                .map(it ->
                        "its %s token %s has ended; issue another with `weave invite`"
                                .formatted(
                                        it.invitation().isReusable() ? "reusable" : "single-use",
                                        it.label()))
                .toList();
    }

    /** Warnings about the ways in which a revoked host could return under another name. */
    private List<String> waysBack(Membership own) {
        List<String> warnings = new ArrayList<>(OpenHosts.of(own, mesh).warnings());
        for (IssuedToken token : TokenRoutes.usable(own.roster(), clock.instant())) {
            if (token.invitation().isReusable()) {
                warnings.add(
                        ("warning: a reusable token of %s would readmit the host; run `weave invite"
                                        + " --withdraw=%s`")
                                .formatted(
                                        MemberNames.nickNameOf(own, token.issuer()),
                                        token.label()));
            }
        }
        return warnings;
    }

    private List<String> isolation(Membership own) {
        boolean isAlone =
                mesh.membership().neighbours().stream().allMatch(it -> it.key().isEmpty());
        boolean hasOthers = own.roster().members().stream().filter(Member::isLive).count() > 1;
        return isAlone && hasOthers
                ? List.of(
                        "warning: no member is connected; the others learn of this only when they"
                                + " reach this host")
                : List.of();
    }
}
