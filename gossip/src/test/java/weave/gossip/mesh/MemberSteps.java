package weave.gossip.mesh;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import weave.gossip.crypto.Keyring;
import weave.gossip.membership.Member;
import weave.gossip.membership.MemberKey;
import weave.gossip.mesh.AdministratorSteps.Token;

/**
 * The steps of a {@link NetworkHistory} in which hosts join, leave, open the network or lose
 * records.
 */
final class MemberSteps {
    private static final double DEPARTURE_SECONDS = 5;

    private final HistoryNetwork network;
    private final Random random;
    private final AddressSteps addresses;
    private final AdministratorSteps commands;
    private final Map<HistoryHost, List<HistoryHost.Records>> backups = new HashMap<>();

    /** The single-use tokens that were redeemed since their issuers last lost state. */
    private final List<Token> spent = new ArrayList<>();

    MemberSteps(HistoryNetwork network, AddressSteps addresses, AdministratorSteps commands) {
        this.network = network;
        this.random = network.random;
        this.addresses = addresses;
        this.commands = commands;
    }

    void step(HistoryHost host) {
        backupsOf(host).add(host.stored);
        switch (random.nextInt(38)) {
            case 0, 1 -> asAdministrator(commands::invite);
            case 2, 3, 4 ->
                    network.any(commands.tokens).ifPresent(token -> joinOrFail(outsider(), token));
            case 5, 6, 7 -> asAdministrator(issuer -> join(outsider(), commands.invite(issuer)));
            case 8 -> joinUnderOneName();
            case 9 -> asAdministrator(commands::withdraw);
            case 10, 11 -> asAdministrator(commands::promote);
            case 12, 13 -> asAdministrator(commands::cut);
            case 14 -> asAdministrator(commands::cutInTime);
            case 15 -> commands.cutInACircle();
            case 16 -> network.partition(_ -> random.nextInt(2));
            case 17, 18 -> network.heal();
            case 19, 20 -> restart(host);
            case 21 -> {
                host.clockError = Duration.ofMinutes(random.nextInt(-120, 120));
                network.note("wrong clock", host);
            }
            case 22 -> asAdministrator(this::fork);
            case 23 -> network.members.settle();
            case 24, 25, 26 -> asAdministrator(commands::publishPolicy);
            case 27, 28 -> network.any(network.certified()).ifPresent(this::changeKeyring);
            case 29 -> connectByPassword(outsider());
            case 30, 31 -> network.any(network.certified()).ifPresent(this::reset);
            case 32 ->
                    asAdministrator(issuer -> join(outsider(), commands.inviteEphemeral(issuer)));
            case 33 -> terminateEphemeralHost();
            case 34 -> network.any(network.certified()).ifPresent(commands::refuseAll);
            case 35 ->
                    asAdministrator(issuer ->
                            joinTogether(List.of(outsider(), outsider()), commands.invite(issuer)));
            case 36 ->
                    asAdministrator(issuer -> joinOrFail(outsider(), commands.inviteAll(issuer)));
            default -> asAdministrator(this::commandOnFullDisk);
        }
    }

    /** Follows the remedy if the host's addresses are in the way. */
    void join(HistoryHost host, Token token) {
        for (HistoryJoin join : joinTogether(List.of(host), token)) {
            if ("address conflict".equals(join.failure)) {
                addresses.drain(host);
                joinTogether(List.of(host), token);
            }
        }
    }

    /** All hosts take each step of the command at the same time. */
    List<HistoryJoin> joinTogether(List<HistoryHost> hosts, Token token) {
        return joinTogether(hosts, token, _ -> {});
    }

    /** Ends a host for good, without a word to the others. */
    void terminate(HistoryHost host) {
        network.note("terminate", host);
        host.departure = Optional.empty();
        reinstall(host);
    }

    private List<HistoryJoin> joinTogether(
            List<HistoryHost> hosts, Token token, Consumer<HistoryJoin> mishap) {
        List<HistoryJoin> joins =
                hosts.stream()
                        .distinct()
                        .filter(it -> it.isUp() && it != token.issuer() && !it.hasYielded())
                        .map(it -> new HistoryJoin(network, it, token))
                        .toList();
        joins.forEach(it -> it.send(true));
        HistoryJoin.awaitAnswers(network, joins);
        joins.forEach(HistoryJoin::prepare);
        // The key is saved before the token is used.
        going(joins).stream()
                .filter(it -> it.host.isDiskFull())
                .forEach(it -> it.cancel("key not stored"));
        going(joins).forEach(mishap);
        going(joins).forEach(it -> it.send(false));
        HistoryJoin.awaitAnswers(network, going(joins));
        going(joins).forEach(HistoryJoin::complete);
        for (HistoryJoin join : going(joins)) {
            assertFalse(spent.contains(token), "a token has admitted two keys");
            if (!token.terms().isReusable()) {
                spent.add(token);
            }
            network.any(network.certified())
                    .filter(it -> !it.isBehindNat)
                    .ifPresent(join.host::dial);
            if (!network.oneIn(3)) {
                join.checkEffect();
            }
        }
        return joins;
    }

    private static List<HistoryJoin> going(List<HistoryJoin> joins) {
        return joins.stream().filter(it -> it.failure == null).toList();
    }

    /** A join that may be refused, interrupted, or lose its issuer's disk or address. */
    void joinOrFail(HistoryHost host, Token token) {
        HistoryHost issuer = token.issuer();
        boolean wasDiskFull = issuer.isDiskFull();
        boolean wasBehindNat = issuer.isBehindNat;
        Optional<RefusalChecker> checker = RefusalChecker.beforeRequest(network);
        List<HistoryJoin> joins =
                joinTogether(
                        List.of(host),
                        token,
                        join -> {
                            switch (random.nextInt(4)) {
                                case 0 -> join.cancel("interrupted");
                                case 1 -> issuer.fillDisk(true);
                                case 2 -> issuer.isBehindNat = true;
                                default -> {}
                            }
                        });
        issuer.daemon.diskFailure = wasDiskFull ? issuer.daemon.diskFailure : null;
        issuer.isBehindNat = wasBehindNat;
        if (!joins.isEmpty() && going(joins).isEmpty()) {
            checker.ifPresent(RefusalChecker::checkAfterRefusal);
        }
    }

    /** The last two hosts have one name. */
    private void joinUnderOneName() {
        network.partition(host -> host.number % 2);
        for (HistoryHost twin :
                network.hosts.subList(network.hosts.size() - 2, network.hosts.size())) {
            network.any(
                            network.administrators().stream()
                                    .filter(it -> network.canDial(twin, it))
                                    .toList())
                    .ifPresent(issuer -> join(twin, commands.invite(issuer)));
        }
    }

    /** Also starts the stopped hosts. The one may come back with old records, or with none. */
    private void restart(HistoryHost host) {
        network.kill(host);
        HistoryHost.Records old = network.any(backupsOf(host)).orElseThrow();
        int loss = random.nextInt(5);
        if (loss > 1) {
            host.stored =
                    new HistoryHost.Records(
                            loss == 2 ? host.stored.log() : old.log(),
                            loss == 3 ? host.stored.documents() : old.documents());
            spent.removeIf(token -> token.issuer() == host);
            String files = loss == 2 ? "documents" : loss == 3 ? "log" : "log and documents";
            network.note((old.log().isEmpty() ? "lose " : "roll back ") + files, host);
        }
        network.hosts(it -> !it.isUp()).forEach(network::start);
    }

    /** An administrator signs before it has caught up. */
    private void fork(HistoryHost author) {
        restart(author);
        if (network.administrators().contains(author)) {
            commands.invite(author);
        }
    }

    private void commandOnFullDisk(HistoryHost author) {
        network.note("fill disk", author);
        author.fillDisk(true);
        if (random.nextBoolean()) {
            commands.cut(author);
        } else {
            commands.publishPolicy(author);
        }
        network.pass(random.nextDouble(0.01));
        if (random.nextBoolean()) {
            network.note("kill", author);
            network.kill(author);
        }
        network.note("free disk", author);
        author.fillDisk(false);
    }

    private void changeKeyring(HistoryHost member) {
        Keyring passwords = random.nextBoolean() ? HistoryHost.PASSWORD : HistoryHost.CLOSED;
        Keyring next = new Keyring(passwords.passwords(), network.oneIn(4));
        network.note("keyring", member, next.passwords().size(), next.acceptsUnencrypted());
        member.useKeyring(next);
    }

    /** A new host connects to two members with their password, and so relays between them. */
    private void connectByPassword(HistoryHost host) {
        List<HistoryHost> open =
                new ArrayList<>(
                        network.certified().stream()
                                .filter(it -> it.hasRing() && !it.isBehindNat)
                                .toList());
        if (host.isInNetwork || open.isEmpty()) {
            return;
        }
        network.note("password peer", host);
        Collections.shuffle(open, random);
        reinstall(host);
        host.useKeyring(HistoryHost.PASSWORD);
        for (HistoryHost member : open.subList(0, Math.min(2, open.size()))) {
            member.useKeyring(HistoryHost.PASSWORD);
            host.dial(member);
        }
        network.duplicates.entered(host);
    }

    /** Runs {@code weave reset}, but not on the only administrator. */
    private void reset(HistoryHost host) {
        if (network.administrators().equals(List.of(host))) {
            return;
        }
        network.note("reset", host);
        addresses.drain(host);
        CompletableFuture<Void> handedOver = host.allocator().shutDown();
        network.passUntil(DEPARTURE_SECONDS, handedOver::isDone);
        MemberKey key = host.key();
        network.ledger.departing.add(key);
        host.departure = Optional.of(host.membership().signDeparture());
        CompletableFuture<Boolean> isTaken = host.router().membership().depart();
        assertTrue(network.passUntil(DEPARTURE_SECONDS, isTaken::isDone), "the departure hangs");
        if (isTaken.join()) {
            network.count("departed");
            assertTrue(
                    network.certified().stream()
                            .filter(it -> it != host)
                            .map(it -> network.ledger.viewOf(it).statuses.get(key))
                            .anyMatch(
                                    it -> it == Member.Status.LEFT || it == Member.Status.REVOKED),
                    "no member has the departure");
        }
        reinstall(host);
    }

    private void terminateEphemeralHost() {
        network.any(
                        network.hosts(it ->
                                it.identity != null
                                        && it.identity.certificate().grant().isEphemeral()))
                .ifPresent(host -> {
                    terminate(host);
                    if (random.nextBoolean()) {
                        network.pass(AdministratorSteps.ABSENCE.toSeconds() + 5);
                    }
                });
    }

    private void reinstall(HistoryHost host) {
        backups.remove(host);
        addresses.discardBackup(host);
        network.reinstall(host);
    }

    private List<HistoryHost.Records> backupsOf(HistoryHost host) {
        return backups.computeIfAbsent(
                host, _ -> new ArrayList<>(List.of(HistoryHost.Records.NONE)));
    }

    private void asAdministrator(Consumer<HistoryHost> action) {
        network.any(network.administrators()).ifPresent(action);
    }

    /** Mostly a running host that is not connected. */
    private HistoryHost outsider() {
        return network.any(
                        network.hosts(it -> it.isUp() && it.daemon.peer().establishedCount() == 0))
                .filter(_ -> !network.oneIn(5))
                .orElseGet(() -> network.any(network.hosts).orElseThrow());
    }
}
