package weave.gossip.mesh;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import weave.gossip.join.JoinOutcome;
import weave.gossip.membership.Administration;
import weave.gossip.membership.IssuedToken;
import weave.gossip.membership.JoinToken;
import weave.gossip.membership.LogRecord;
import weave.gossip.membership.Member;
import weave.gossip.membership.MembershipException;
import weave.gossip.membership.Refusal;
import weave.gossip.membership.SigningKey;
import weave.gossip.mesh.MembershipModel.Event;
import weave.gossip.mesh.MembershipModel.Kind;
import weave.gossip.testkit.InMemoryNetwork;
import weave.gossip.testkit.VirtualLoop;

/** One random history of a network of members, under a {@link MembershipChecker}. */
final class MembershipHistory {
    private static final int HOSTS = 9;

    /** The last host has the peer name of the one before. */
    private static final int NAMES = HOSTS - 1;

    /** Longer than the longest pause between two attempts to connect. */
    private static final double SETTLING_SECONDS = 900;

    private static final double REVOCATION_SECONDS = 5;

    private record Token(
            JoinToken value,
            TestMember issuer,
            Event event,
            Instant expires,
            Administration.TokenTerms terms) {}

    private record Link(TestMember from, TestMember to) {}

    private interface Command {
        void run(Administration administration) throws MembershipException;
    }

    private final long seed;
    private final Random random;
    private final VirtualLoop loop = new VirtualLoop();
    private final InMemoryNetwork network;
    private final MembershipChecker checker = new MembershipChecker();
    private final List<TestMember> hosts = new ArrayList<>();
    private final Set<Link> links = new LinkedHashSet<>();
    private final Map<TestMember, Integer> sides = new HashMap<>();
    private final Map<TestMember, List<List<LogRecord>>> backups = new HashMap<>();
    private final List<Token> tokens = new ArrayList<>();

    /** The single-use tokens that were redeemed since their issuers last lost state. */
    private final List<Token> spent = new ArrayList<>();

    private final List<String> story = new ArrayList<>();
    private final Map<String, Integer> counts = new TreeMap<>();

    MembershipHistory(long seed) {
        this.seed = seed;
        this.random = new Random(seed);
        this.network = new InMemoryNetwork(loop, random);
    }

    /** Returns how often each kind of thing has happened. */
    Map<String, Integer> run(int operations) {
        try {
            begin();
            for (int i = 0; i < operations; i++) {
                step();
                checker.sendProbes();
                pass(random.nextBoolean() ? random.nextDouble(0.01) : random.nextDouble(1));
                checker.checkRosters();
            }
            partition(_ -> 0);
            settle();
        } catch (AssertionError | RuntimeException e) {
            System.out.println(String.join("\n", story));
            throw new AssertionError("-Dtest.seed=" + seed + ": " + e, e);
        }
        counts.put("probes", checker.probesReceived);
        counts.put("circle of " + Math.min(checker.largestCircle, 3), 1);
        return counts;
    }

    private void begin() {
        boolean discovers = random.nextInt(3) == 0;
        for (int n = 1; n <= HOSTS; n++) {
            TestMember host =
                    new TestMember(loop, network, random, n, Math.min(n, NAMES), discovers);
            hosts.add(host);
            sides.put(host, 0);
            backups.put(host, new ArrayList<>(List.of(List.of())));
            checker.started(host);
        }
        TestMember founder = hosts.getFirst().found();
        checker.expect(certificate(Kind.APPOINT, founder.identity.key(), founder));
        checker.eventOf(founder.identity.founding());
        for (TestMember host : hosts.subList(1, NAMES - 1)) {
            invite(any(administrators()).orElseThrow());
            join(host, tokens.getLast());
            pass(0.5);
        }
    }

    private void step() {
        TestMember host = any(hosts).orElseThrow();
        backups.get(host).add(host.saved);
        switch (random.nextInt(25)) {
            case 0, 1 -> asAdministrator(this::invite);
            case 2, 3, 4 -> any(tokens).ifPresent(token -> join(outsider(), token));
            case 5, 6, 7 -> asAdministrator(issuer -> inviteAndJoin(outsider(), issuer));
            case 8 -> joinUnderOneName();
            case 9 -> asAdministrator(this::withdraw);
            case 10, 11 -> asAdministrator(this::promote);
            case 12, 13 -> asAdministrator(it -> any(members(it)).ifPresent(m -> cut(it, m)));
            case 14 -> asAdministrator(this::revokeInTime);
            case 15 -> cutInACircle();
            case 16 -> partition(_ -> random.nextInt(2));
            case 17, 18 -> partition(_ -> 0);
            case 19, 20 -> restart(host);
            case 21 -> {
                host.clockError = Duration.ofMinutes(random.nextInt(-120, 120));
                note("wrong clock", host);
            }
            case 22 -> stop(host);
            case 23 -> asAdministrator(this::fork);
            default -> settle();
        }
    }

    private void invite(TestMember issuer) {
        Administration.TokenTerms terms =
                new Administration.TokenTerms(
                        Duration.ofSeconds(random.nextInt(4) == 0 ? 3 : 3600),
                        random.nextInt(3) == 0,
                        random.nextInt(3) == 0,
                        List.of(issuer.peer.host.getHostAddress()));
        Event event = eventBy(issuer, Kind.INVITE);
        Instant end = issuer.now().plus(terms.lifetime());
        Instant expires = Instant.ofEpochSecond(end.getEpochSecond() + Math.min(1, end.getNano()));
        command(
                issuer,
                event,
                it ->
                        tokens.add(
                                new Token(
                                        it.invite(terms, random), issuer, event, expires, terms)));
    }

    private void inviteAndJoin(TestMember host, TestMember issuer) {
        invite(issuer);
        join(host, tokens.getLast());
    }

    private void joinUnderOneName() {
        partition(host -> host.number % 2);
        for (TestMember twin : hosts.subList(NAMES - 1, HOSTS)) {
            any(administrators().stream().filter(it -> canReach(it, twin)).toList())
                    .ifPresent(issuer -> inviteAndJoin(twin, issuer));
        }
    }

    private void join(TestMember host, Token token) {
        TestMember issuer = token.issuer();
        if (host == issuer || !canReach(host, issuer)) {
            return;
        }
        SigningKey key = SigningKey.generate(random);
        Kind kind = token.terms().isForAdministrator() ? Kind.APPOINT : Kind.ADMIT;
        pass(0.5);
        Event event = certificate(kind, key, host);
        event.invitation = token.event();
        Optional<Refusal> before = predict(host, token);
        List<LogRecord> known = issuer.saved;
        checker.expect(event);
        JoinOutcome outcome = host.request(token.value(), key, host.peer.name, false);
        checker.viewOf(issuer);
        checker.expect(null);
        // Records that arrive during the request can change the answer.
        boolean isPredictable =
                issuer.saved.size() == known.size() + (event.record == null ? 0 : 1);
        if (outcome instanceof JoinOutcome.Accepted accepted) {
            note("joined", host, issuer, key.publicKey().abbreviated());
            assertTrue(before.isEmpty() || !isPredictable, () -> "admitted despite " + before);
            assertTrue(!spent.contains(token), "a token has admitted two keys");
            if (!token.terms().isReusable()) {
                spent.add(token);
            }
            host.use(accepted.identity().orElseThrow());
            dial(new Link(host, issuer));
            any(checker.certified()).ifPresent(other -> dial(new Link(host, other)));
        } else {
            Refusal reason = ((JoinOutcome.Refused) outcome).reason();
            note(reason.code(), host, issuer);
            List<Optional<Refusal>> expected = List.of(before, predict(host, token));
            assertTrue(
                    expected.contains(Optional.of(reason)) || !isPredictable, expected::toString);
        }
    }

    private Optional<Refusal> predict(TestMember host, Token token) {
        MembershipModel view = checker.viewOf(token.issuer());
        Refusal refusal = null;
        if (!token.event().isBy(token.issuer().key()) || !view.events.contains(token.event())) {
            refusal = Refusal.TOKEN_UNKNOWN;
        } else if (view.isWithdrawn(token.event())) {
            refusal = Refusal.TOKEN_WITHDRAWN;
        } else if (view.isUsed(token.event()) && !token.terms().isReusable()) {
            refusal = Refusal.TOKEN_USED;
        } else if (!token.issuer().now().isBefore(token.expires())) {
            refusal = Refusal.TOKEN_EXPIRED;
        } else if (view.holders.containsKey(host.peer.name)) {
            refusal = Refusal.NAME_TAKEN;
        }
        return Optional.ofNullable(refusal);
    }

    private void withdraw(TestMember author) {
        for (IssuedToken issued : any(author.membership().roster().tokens()).stream().toList()) {
            Event event = eventBy(author, Kind.WITHDRAW);
            event.invitation =
                    tokens.stream()
                            .filter(it -> it.value().id() == issued.id())
                            .findAny()
                            .get()
                            .event();
            command(author, event, it -> it.withdraw(issued));
        }
    }

    private void promote(TestMember author) {
        any(members(author).stream().filter(it -> it.status() == Member.Status.MEMBER).toList())
                .ifPresent(member -> {
                    Event event = eventBy(author, Kind.APPOINT);
                    event.subject = member.key();
                    event.name = member.name();
                    command(author, event, it -> it.promote(member));
                });
    }

    private void cut(TestMember author, Member member) {
        MembershipModel view = checker.viewOf(author);
        List<Event> appointments = view.appointmentsOf(member.key());
        boolean isDemotion = !appointments.isEmpty() && random.nextBoolean();
        Event event = eventBy(author, isDemotion ? Kind.DEMOTE : Kind.REVOKE);
        event.subject = member.key();
        event.kept = view.eventsBy(member.key());
        Optional<Event> last = any(view.events.stream().filter(event.kept::contains).toList());
        if (isDemotion) {
            event.ended = appointments;
            command(author, event, it -> it.demote(member));
        } else if (last.isPresent() && random.nextBoolean()) {
            List<Event> later =
                    view.events.subList(view.events.indexOf(last.get()) + 1, view.events.size());
            event.kept = event.kept.stream().filter(it -> !later.contains(it)).collect(toSet());
            if (!event.voids(event)) {
                note("retroactive");
                command(author, event, it -> it.revokeAfter(member, last.get().record));
            }
        } else {
            command(author, event, it -> it.revoke(member));
        }
    }

    /** Every host that stays connected to the author must know within the time limit. */
    private void revokeInTime(TestMember author) {
        settle();
        if (administrators().contains(author)) {
            any(members(author)).ifPresent(member -> cut(author, member));
            checker.sendProbes();
            await(REVOCATION_SECONDS, checker::disagreement);
        }
    }

    /** Separates some administrators, each with a share of the members, and each cuts the next. */
    private void cutInACircle() {
        List<TestMember> all = new ArrayList<>(administrators());
        Collections.shuffle(all, random);
        List<TestMember> circle = all.subList(0, Math.min(all.size(), random.nextInt(2, 5)));
        if (circle.size() < 2) {
            return;
        }
        partition(it -> circle.contains(it) ? circle.indexOf(it) : random.nextInt(circle.size()));
        for (int i = 0; i < circle.size(); i++) {
            TestMember author = circle.get(i);
            TestMember next = circle.get((i + 1) % circle.size());
            members(author).stream()
                    .filter(it -> it.key().equals(next.key()))
                    .forEach(member -> cut(author, member));
        }
    }

    private void partition(ToIntFunction<TestMember> sideOf) {
        hosts.forEach(host -> sides.put(host, sideOf.applyAsInt(host)));
        note("partition", hosts.stream().map(sides::get).toList());
        for (TestMember one : hosts) {
            for (TestMember other : hosts) {
                if (sides.get(one).equals(sides.get(other))) {
                    network.mend(one.peer.host, other.peer.host);
                } else {
                    network.cut(one.peer.host, other.peer.host);
                }
            }
        }
    }

    private void stop(TestMember host) {
        if (checker.running().contains(host)) {
            note("stop", host);
            host.stop();
            checker.stopped(host);
        }
    }

    /** Also starts the stopped hosts. The one may come back with an old log, or with none. */
    private void restart(TestMember host) {
        stop(host);
        if (random.nextInt(3) > 0) {
            host.saved = any(backups.get(host)).orElseThrow();
            spent.removeIf(token -> token.issuer() == host);
            note(host.saved.isEmpty() ? "lost log" : "rollback", host, host.saved.size());
        }
        for (TestMember stopped : hosts) {
            if (!checker.running().contains(stopped)) {
                stopped.start();
                checker.started(stopped);
                links.stream().filter(it -> it.from() == stopped).toList().forEach(this::dial);
            }
        }
    }

    /** An administrator signs before it has caught up. */
    private void fork(TestMember author) {
        restart(author);
        if (administrators().contains(author)) {
            invite(author);
        }
    }

    private void dial(Link link) {
        if (!link.from().peer.name.equals(link.to().peer.name)) {
            links.add(link);
            link.from().peer.connect(link.to().peer);
        }
    }

    private void settle() {
        note("settle");
        Supplier<Optional<String>> unrest = () -> checker.disagreement().or(this::missingLink);
        List<MembershipModel> before;
        do {
            await(SETTLING_SECONDS, unrest);
            before = checker.certified().stream().map(checker::viewOf).toList();
            pass(REVOCATION_SECONDS);
        } while (!before.equals(checker.certified().stream().map(checker::viewOf).toList()));
        checker.staleRoute().ifPresent(_ -> note("stale route"));
        // Topology gossip reaches a host only with high probability; the periodic round repairs it.
        await(SETTLING_SECONDS, checker::staleRoute);
    }

    private Optional<String> missingLink() {
        return links.stream()
                .filter(it -> canReach(it.from(), it.to()))
                .filter(it -> !it.from().peer.isEstablishedWith(it.to().peer))
                .filter(it -> !isClone(it.from()) && !isClone(it.to()))
                .filter(it -> checker.admits(it.from(), it.to()))
                .filter(it -> checker.admits(it.to(), it.from()))
                .map(it -> it.from().number + " is not connected to " + it.to().number)
                .findFirst();
    }

    /** Of two admitted hosts with one name, one is kept out. It may stay out until it restarts. */
    private boolean isClone(TestMember host) {
        return host.peer.router.identity().yieldedTo().isPresent()
                || checker.certified().stream()
                        .filter(it -> it != host && it.peer.name.equals(host.peer.name))
                        .anyMatch(it -> it.peer.establishedCount() > 0);
    }

    private void await(double seconds, Supplier<Optional<String>> trouble) {
        for (double left = seconds; left > 0 && trouble.get().isPresent(); left -= 0.5) {
            pass(0.5);
        }
        assertEquals(Optional.empty(), trouble.get());
    }

    private void pass(double seconds) {
        BooleanSupplier check =
                () -> {
                    checker.checkConnections();
                    return false;
                };
        loop.runUntil(seconds, check);
    }

    private void command(TestMember author, Event event, Command command) {
        note(event.kind.name(), author, event.subject == null ? "" : event.subject.abbreviated());
        checker.expect(event);
        try {
            command.run(author.admin());
        } catch (MembershipException e) {
            throw new AssertionError(e);
        }
        assertTrue(checker.viewOf(author).events.contains(event), "not saved");
    }

    private Event eventBy(TestMember author, Kind kind) {
        List<Event> appointments = checker.viewOf(author).appointmentsOf(author.key());
        return new Event(kind, appointments.getFirst());
    }

    private static Event certificate(Kind kind, SigningKey key, TestMember host) {
        Event event = new Event(kind, null);
        event.subject = key.publicKey();
        event.name = host.peer.name;
        return event;
    }

    private void asAdministrator(Consumer<TestMember> action) {
        any(administrators()).ifPresent(action);
    }

    /** The running hosts that take themselves for administrators. */
    private List<TestMember> administrators() {
        return checker.certified().stream()
                .filter(it -> !checker.viewOf(it).appointmentsOf(it.key()).isEmpty())
                .toList();
    }

    private static List<Member> members(TestMember host) {
        return host.membership().roster().members().stream()
                .filter(it -> it.status() != Member.Status.REVOKED && !it.key().equals(host.key()))
                .toList();
    }

    /** Mostly a host that is not connected. */
    private TestMember outsider() {
        return any(hosts.stream().filter(it -> it.peer.establishedCount() == 0).toList())
                .filter(_ -> random.nextInt(5) > 0)
                .orElseGet(() -> any(hosts).orElseThrow());
    }

    private boolean canReach(TestMember one, TestMember other) {
        return checker.running().containsAll(List.of(one, other))
                && sides.get(one).equals(sides.get(other));
    }

    private <T> Optional<T> any(List<T> all) {
        return all.isEmpty() ? Optional.empty() : Optional.of(all.get(random.nextInt(all.size())));
    }

    private void note(String kind, Object... details) {
        counts.merge(kind, 1, Integer::sum);
        story.add(loop.nanoTime() / 1_000_000 + " ms: " + kind + " " + List.of(details));
    }
}
