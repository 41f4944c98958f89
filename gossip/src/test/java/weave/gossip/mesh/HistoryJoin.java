package weave.gossip.mesh;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import weave.gossip.join.JoinHandshake;
import weave.gossip.join.JoinOutcome;
import weave.gossip.membership.HostIdentity;
import weave.gossip.membership.MemberKey;
import weave.gossip.membership.Refusal;
import weave.gossip.membership.SigningKey;
import weave.gossip.membership.TestDocuments;
import weave.gossip.mesh.AdministratorSteps.Token;
import weave.gossip.mesh.MembershipModel.Event;
import weave.gossip.mesh.MembershipModel.Kind;

/**
 * One {@code weave join} with a new key, in the steps of the command. Each answer of the issuer is
 * compared with its {@link MembershipModel}.
 *
 * <pre>
 *   preview, prepare, use the token, install, complete, connect
 * </pre>
 */
final class HistoryJoin {
    private static final double ANSWER_SECONDS = 30;
    private static final double CONNECTION_SECONDS = 15;
    private static final double RING_SECONDS = 10;

    final HistoryHost host;

    /** Why the join has failed; {@code null} unless it has. */
    String failure;

    private final HistoryNetwork network;
    private final Token token;
    private final HistoryHost issuer;
    private final SigningKey key;
    private final Event certificate;

    /** Each answer that was right at some moment of the current request. */
    private final Set<Optional<Refusal>> allowed = new HashSet<>();

    private JoinHandshake handshake;
    private boolean isPreview;
    private String offer = "";

    HistoryJoin(HistoryNetwork network, HistoryHost host, Token token) {
        this.network = network;
        this.host = host;
        this.token = token;
        this.issuer = token.issuer();
        this.key = SigningKey.generate(network.random);
        Kind kind = token.terms().isForAdministrator() ? Kind.APPOINT : Kind.ADMIT;
        certificate = MembershipLedger.certificate(kind, key.publicKey(), host.name());
        certificate.invitation = token.event();
        certificate.grant = token.terms().grant();
    }

    /** Sends the preview, or the request that uses the token. */
    void send(boolean isPreview) {
        this.isPreview = isPreview;
        allowed.clear();
        if (!isPreview) {
            network.ledger.expect(certificate);
        }
        handshake =
                new JoinHandshake(
                                token.value(),
                                key,
                                host.name(),
                                host.toString(),
                                isPreview,
                                new SecureRandom())
                        .after(host.departure)
                        .offering(offer);
        InetSocketAddress address =
                new InetSocketAddress(issuer.address(), MeshConfig.PORT_DEFAULT);
        network.transportOf(host).connect(host.address(), address, new JoinCaller(handshake));
    }

    static void awaitAnswers(HistoryNetwork network, List<HistoryJoin> joins) {
        assertTrue(
                network.passUntil(
                        ANSWER_SECONDS,
                        () -> joins.stream().filter(HistoryJoin::isWaiting).count() == 0),
                "no answer");
    }

    /** Follows the preview. */
    void prepare() {
        accepted()
                .ifPresent(terms -> {
                    network.passUntil(ANSWER_SECONDS, () -> !host.allocator().isChecking());
                    if (host.daemon.ipam().prepareJoin(ringIn(terms)).isPresent()) {
                        fail("address conflict");
                    } else {
                        offer =
                                Base64.getUrlEncoder()
                                        .encodeToString(
                                                host.daemon.ipam().offerRing(terms.issuer()));
                    }
                });
    }

    /** Ends the join after {@link #prepare}. */
    void cancel(String reason) {
        host.daemon.ipam().cancelJoin();
        fail(reason);
    }

    /** Follows the request. */
    void complete() {
        network.ledger.expectNoLonger(certificate);
        Optional<JoinOutcome.Accepted> accepted = accepted();
        if (accepted.isEmpty()) {
            assertNull(certificate.record, "a refused host has got a certificate");
            host.daemon.ipam().cancelJoin();
            return;
        }

        network.note(
                certificate.grant.isEphemeral() ? "joined as ephemeral" : "joined",
                host,
                issuer,
                key.publicKey().abbreviated());
        assertTrue(isStoredOnIssuer(), "the issuer has not stored the certificate");
        HostIdentity identity = accepted.get().identity().orElseThrow();
        assertEquals(token.terms().grant(), identity.certificate().grant());
        network.duplicates.replacingKey(host);
        host.install(identity);
        host.departure = Optional.empty();
        CompletableFuture<Void> saved = host.daemon.ipam().completeJoin(ringIn(accepted.get()));
        network.duplicates.entered(host);
        assertTrue(network.passUntil(ANSWER_SECONDS, saved::isDone), "the join does not complete");
        if (saved.isCompletedExceptionally()) {
            fail("conflict after the token was used");
        } else {
            host.dial(issuer);
        }
    }

    /**
     * Waits as the command does. If that reports success, the host must be on the issuer's ring.
     */
    void checkEffect() {
        if (!network.passUntil(
                CONNECTION_SECONDS,
                () ->
                        host.router().isNeighbour(issuer.name())
                                && network.ledger.viewOf(host).isLive(host.key()))) {
            return;
        }
        boolean hasWarned =
                !network.passUntil(RING_SECONDS, () -> !host.daemon.ipam().isJoinPending());
        network.pass(1);
        if (!hasWarned && !network.duplicates.isPastLimit() && host.sees(issuer)) {
            network.count("join checked");
            assertTrue(
                    host.hasRing() || !issuer.hasRing(),
                    () -> host + " has joined without the ring");
            // Earlier conflicts with other peers stay until these send their rings again.
            assertFalse(
                    host.allocator().status().conflicts().stream()
                            .anyMatch(it -> it.peer().startsWith(issuer.name().toString())),
                    () -> host + " has joined with another ring");
        }
    }

    private boolean isWaiting() {
        if (handshake.outcome().isEmpty() && isIssuerThere() && certificate.record == null) {
            allowed.add(predict());
        }
        return handshake.outcome().isEmpty();
    }

    private boolean isIssuerThere() {
        return network.canDial(host, issuer) && issuer.identity != null;
    }

    private Optional<JoinOutcome.Accepted> accepted() {
        switch (handshake.outcome().orElseThrow()) {
            case JoinOutcome.Accepted accepted -> {
                assertTrue(allowed.contains(Optional.empty()), () -> "admitted despite " + allowed);
                return Optional.of(accepted);
            }
            case JoinOutcome.Refused(Refusal reason) -> {
                fail(reason.code());
                boolean isOfRing = reason == Refusal.OTHER_RING && host.hasRing();
                assertTrue(
                        allowed.contains(Optional.of(reason).filter(_ -> !isOfRing)),
                        () -> reason + " instead of " + allowed);
            }
            case JoinOutcome.Failed(String reason) -> {
                fail("issuer unreachable");
                assertFalse(isIssuerThere(), reason);
            }
        }
        return Optional.empty();
    }

    private Optional<Refusal> predict() {
        MembershipModel view = network.ledger.viewOf(issuer);
        MemberKey holder = view.holders.get(host.name());
        Refusal refusal = null;
        if (!token.event().isBy(issuer.key()) || !view.events.contains(token.event())) {
            refusal = Refusal.TOKEN_UNKNOWN;
        } else if (view.isWithdrawn(token.event())) {
            refusal = Refusal.TOKEN_WITHDRAWN;
        } else if (view.isUsed(token.event()) && !token.terms().isReusable()) {
            refusal = Refusal.TOKEN_USED;
        } else if (!issuer.now().isBefore(token.expires())) {
            refusal = Refusal.TOKEN_EXPIRED;
        } else if (holder != null
                && host.departure.filter(it -> it.author().equals(holder)).isEmpty()) {
            refusal = Refusal.NAME_TAKEN;
        } else if (issuer.isDiskFull() && !isPreview) {
            refusal = Refusal.NOT_STORED;
        }
        return Optional.ofNullable(refusal);
    }

    private boolean isStoredOnIssuer() {
        return issuer.stored.log().contains(certificate.record)
                || issuer.stored.documents().stream()
                        .filter(TestDocuments::isList)
                        .anyMatch(
                                it -> TestDocuments.entriesOf(it).containsKey(certificate.record));
    }

    private static byte[] ringIn(JoinOutcome.Accepted answer) {
        return Base64.getUrlDecoder().decode(answer.facts().get(HistoryHost.RING));
    }

    private void fail(String reason) {
        failure = reason;
        network.note("join failed: " + reason, host, issuer);
    }
}
