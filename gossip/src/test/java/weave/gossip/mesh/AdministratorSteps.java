package weave.gossip.mesh;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import weave.gossip.membership.Administration;
import weave.gossip.membership.Grant;
import weave.gossip.membership.HostIdentity;
import weave.gossip.membership.JoinToken;
import weave.gossip.membership.Member;
import weave.gossip.membership.MemberKey;
import weave.gossip.membership.Membership;
import weave.gossip.membership.MembershipException;
import weave.gossip.membership.SignedDocument;
import weave.gossip.mesh.MembershipModel.Event;
import weave.gossip.mesh.MembershipModel.Kind;

/** The commands of administrators in a {@link NetworkHistory}, each with a check of its effect. */
final class AdministratorSteps {
    static final Duration ABSENCE = Duration.ofSeconds(40);

    final List<Token> tokens = new ArrayList<>();

    private final HistoryNetwork network;
    private final Random random;

    record Token(
            JoinToken value,
            HistoryHost issuer,
            Event event,
            Instant expires,
            Administration.TokenTerms terms) {}

    private interface Command {
        void run(Administration administration) throws MembershipException;
    }

    AdministratorSteps(HistoryNetwork network) {
        this.network = network;
        this.random = network.random;
    }

    void found(HistoryHost host) {
        network.note("found", host);
        HostIdentity identity =
                HostIdentity.found(host.name(), host.toString(), host.now(), random);
        network.ledger.founded(identity);
        host.install(identity);
        network.duplicates.entered(host);
    }

    /** Issues a token with random terms. */
    Token invite(HistoryHost issuer) {
        boolean isForAdministrator = network.oneIn(3);
        Grant grant =
                new Grant(
                        network.oneIn(3) ? List.of("group" + random.nextInt(2)) : List.of(),
                        Optional.of(ABSENCE).filter(_ -> !isForAdministrator && network.oneIn(3)));
        return invite(
                issuer,
                Duration.ofSeconds(network.oneIn(4) ? 3 : 3600),
                network.oneIn(3),
                isForAdministrator,
                grant);
    }

    /** Issues a token for any number of ordinary members. */
    Token inviteAll(HistoryHost issuer) {
        return invite(issuer, Duration.ofHours(1), true, false, Grant.NONE);
    }

    Token inviteEphemeral(HistoryHost issuer) {
        return invite(
                issuer,
                Duration.ofHours(1),
                random.nextBoolean(),
                false,
                new Grant(List.of(), Optional.of(ABSENCE)));
    }

    void withdraw(HistoryHost author) {
        network.any(author.membership().roster().tokens())
                .ifPresent(token -> {
                    Event event = eventBy(author, Kind.WITHDRAW);
                    event.invitation = network.ledger.invitationOf(token.id());
                    command(author, event, it -> it.withdraw(token));
                });
    }

    void promote(HistoryHost author) {
        network.any(members(author, it -> it.status() == Member.Status.MEMBER && !it.isEphemeral()))
                .ifPresent(member -> {
                    Event event = eventBy(author, Kind.APPOINT);
                    event.subject = member.key();
                    event.name = member.name();
                    event.grant = new Grant(member.groups(), Optional.empty());
                    command(author, event, it -> it.promote(member));
                });
    }

    void publishPolicy(HistoryHost author) {
        network.note("publish policy", author);
        byte[] body = network.documents.newPolicy();
        long enforced = network.documents.enforcedVersion(author);
        run(author, it -> it.publishPolicy(body, enforced));
        SignedDocument policy = author.membership().policy().orElseThrow();
        assertArrayEquals(body, policy.body(), "the policy has not changed");
        assertEquals(
                policy.version(),
                network.documents.enforcedVersion(author),
                "the enforced version");
    }

    /** Demotes or revokes some member. */
    void cut(HistoryHost author) {
        network.any(members(author, _ -> true)).ifPresent(member -> cut(author, member));
    }

    void revoke(HistoryHost author, Member member) {
        Event event = cutBy(author, Kind.REVOKE, member);
        keepingDocuments(author, member, () -> command(author, event, it -> it.revoke(member)));
    }

    /** Every host that stays connected to the author must know within the time limit. */
    void cutInTime(HistoryHost author) {
        network.members.settle();
        if (network.administrators().contains(author)) {
            cut(author);
            network.members.sendProbes();
            network.await(MembershipChecker.REVOCATION_SECONDS, network.members::disagreement);
        }
    }

    /** Separates some administrators, each with a share of the members, and each cuts the next. */
    void cutInACircle() {
        List<HistoryHost> all = new ArrayList<>(network.administrators());
        Collections.shuffle(all, random);
        List<HistoryHost> circle = all.subList(0, Math.min(all.size(), random.nextInt(2, 5)));
        if (circle.size() < 2) {
            return;
        }
        network.partition(
                it -> circle.contains(it) ? circle.indexOf(it) : random.nextInt(circle.size()));
        for (int i = 0; i < circle.size(); i++) {
            HistoryHost author = circle.get(i);
            MemberKey next = circle.get((i + 1) % circle.size()).key();
            members(author, it -> it.key().equals(next)).forEach(member -> cut(author, member));
        }
    }

    /** Runs every command that the host must refuse. */
    void refuseAll(HistoryHost host) {
        network.note("refused commands", host);
        MembershipModel view = network.ledger.viewOf(host);
        boolean isAdministrator = network.administrators().contains(host);
        List<Command> commands = new ArrayList<>();
        Grant ephemeral = new Grant(List.of(), Optional.of(ABSENCE));
        commands.add(it ->
                it.invite(
                        terms(host, Duration.ofHours(1), true, isAdministrator, ephemeral),
                        random));
        commands.add(it ->
                it.publishPolicy(new byte[isAdministrator ? SignedDocument.BODY_MAX + 1 : 1], 0));
        for (Member member : host.membership().roster().members()) {
            boolean isForbidden = !isAdministrator || member.key().equals(host.key());
            Member.Status status = view.statuses.get(member.key());
            if (isForbidden || status == Member.Status.REVOKED) {
                commands.add(it -> it.revoke(member));
            }
            if (isForbidden || view.appointmentsOf(member.key()).isEmpty()) {
                commands.add(it -> it.demote(member));
            }
            if (!isAdministrator || status != Member.Status.MEMBER || member.isEphemeral()) {
                commands.add(it -> it.promote(member));
            }
        }
        Administration administration = host.membership().administration();
        RefusalChecker.checkAround(
                network,
                () ->
                        commands.forEach(it ->
                                assertThrows(
                                        MembershipException.class, () -> it.run(administration))));
    }

    private Token invite(
            HistoryHost issuer,
            Duration lifetime,
            boolean isReusable,
            boolean isForAdministrator,
            Grant grant) {
        Administration.TokenTerms terms =
                terms(issuer, lifetime, isReusable, isForAdministrator, grant);
        Event event = eventBy(issuer, Kind.INVITE);
        event.grant = grant;
        Instant end = issuer.now().plus(lifetime);
        Instant expires = Instant.ofEpochSecond(end.getEpochSecond() + Math.min(1, end.getNano()));
        command(
                issuer,
                event,
                it ->
                        tokens.add(
                                new Token(
                                        it.invite(terms, random), issuer, event, expires, terms)));
        return tokens.getLast();
    }

    private static Administration.TokenTerms terms(
            HistoryHost issuer,
            Duration lifetime,
            boolean isReusable,
            boolean isForAdministrator,
            Grant grant) {
        List<String> addresses = List.of(issuer.address().getHostAddress());
        return new Administration.TokenTerms(
                lifetime, isReusable, isForAdministrator, addresses, grant);
    }

    private void cut(HistoryHost author, Member member) {
        MembershipModel view = network.ledger.viewOf(author);
        List<Event> appointments = view.appointmentsOf(member.key());
        Optional<Event> last =
                network.any(view.events.stream().filter(it -> it.isBy(member.key())).toList());
        if (!appointments.isEmpty() && random.nextBoolean()) {
            Event event = cutBy(author, Kind.DEMOTE, member);
            event.ended = appointments;
            keepingDocuments(author, member, () -> command(author, event, it -> it.demote(member)));
        } else if (last.isPresent() && random.nextBoolean()) {
            Event event = cutBy(author, Kind.REVOKE, member);
            List<Event> later =
                    view.events.subList(view.events.indexOf(last.get()) + 1, view.events.size());
            event.kept =
                    event.kept.stream()
                            .filter(it -> !later.contains(it))
                            .collect(Collectors.toSet());
            Command command = it -> it.revokeAfter(member, last.get().record);
            if (!event.voids(event)) {
                network.note("retroactive");
                command(author, event, command);
            }
        } else {
            revoke(author, member);
        }
    }

    /** A plain cut voids neither the policy nor the ephemeral hosts of the one that it ends. */
    private void keepingDocuments(HistoryHost author, Member member, Runnable cut) {
        Membership own = author.membership();
        Set<Event> appointments = runningAppointments(author);
        Supplier<List<?>> documents =
                () ->
                        List.of(
                                own.policy().map(it -> ByteBuffer.wrap(it.body())),
                                members(
                                                author,
                                                it ->
                                                        it.isEphemeral()
                                                                && !it.key().equals(member.key()))
                                        .stream()
                                        .map(Member::key)
                                        .collect(Collectors.toSet()));
        List<?> before = documents.get();
        cut.run();
        // A cut can also void a cut by its subject, or restore one.
        appointments.removeIf(it -> it.subject.equals(member.key()));
        if (appointments.equals(runningAppointments(author))) {
            assertEquals(before, documents.get(), "the documents after a plain cut");
        }
    }

    private Set<Event> runningAppointments(HistoryHost host) {
        MembershipModel view = network.ledger.viewOf(host);
        return view.events.stream()
                .filter(it -> it.kind == Kind.APPOINT && view.isRunning(it))
                .collect(Collectors.toCollection(HashSet::new));
    }

    private void command(HistoryHost author, Event event, Command command) {
        network.note(
                event.kind.name(),
                author,
                event.subject == null ? event.grant : event.subject.abbreviated());
        network.ledger.expect(event);
        run(author, command);
        assertTrue(
                network.ledger.viewOf(author).events.contains(event), "the command has no effect");
    }

    /** A command reports success when {@link Membership#saved} does. */
    private void run(HistoryHost author, Command command) {
        try {
            command.run(author.membership().administration());
        } catch (MembershipException e) {
            throw new AssertionError(e);
        }
        boolean isStored = author.membership().saved().state() == Future.State.SUCCESS;
        assertEquals(!author.isDiskFull(), isStored, "whether the command reports success");
        assertTrue(
                !isStored || author.stored.log().containsAll(author.known.log()),
                "the log is not stored");
        assertTrue(
                !isStored || author.stored.documents().containsAll(author.known.documents()),
                "the documents are not stored");
    }

    private Event cutBy(HistoryHost author, Kind kind, Member member) {
        Event event = eventBy(author, kind);
        event.subject = member.key();
        event.kept = network.ledger.viewOf(author).eventsBy(member.key());
        return event;
    }

    private Event eventBy(HistoryHost author, Kind kind) {
        return new Event(
                kind, network.ledger.viewOf(author).appointmentsOf(author.key()).getFirst());
    }

    /** The others that a command can name. */
    private static List<Member> members(HistoryHost host, Predicate<Member> condition) {
        return host.membership().roster().members().stream()
                .filter(it -> it.status() != Member.Status.REVOKED && !it.key().equals(host.key()))
                .filter(condition)
                .toList();
    }
}
