package weave.tools.cli.peers;

import static weave.tools.cli.command.CommandException.requireSuccess;

import java.io.IOException;
import java.io.PrintWriter;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import weave.core.peer.PeerName;
import weave.gossip.join.JoinOutcome;
import weave.gossip.membership.HostIdentity;
import weave.gossip.membership.JoinToken;
import weave.gossip.membership.Refusal;
import weave.gossip.membership.SignedDocument;
import weave.gossip.membership.SigningKey;
import weave.tools.cli.client.JoinClient;
import weave.tools.cli.client.JoinClient.Progress;
import weave.tools.cli.client.MembersClient;
import weave.tools.cli.command.CommandException;
import weave.tools.cli.command.ExitStatus;
import weave.tools.cli.command.Invocation;
import weave.tools.membership.DepartureFile;
import weave.tools.membership.IdentityFile;
import weave.tools.membership.join.IssuerClient;
import weave.tools.membership.join.IssuerClient.Answer;
import weave.tools.membership.join.JoinException;
import weave.tools.membership.join.JoinService;
import weave.tools.membership.join.PendingKey;
import weave.tools.membership.join.Remedies;
import weave.tools.support.TerminalText;
import weave.tools.support.http.BareHttp.Reply;
import weave.tools.support.http.Response;

/**
 * The steps of {@code weave join} with a running daemon. After a crash at any point the host is as
 * before or encrypted, and the same command finishes the job.
 *
 * <pre>
 *   preview, prepare, save the key, use the token, install, add the flag, connect, wait
 * </pre>
 */
final class JoinProcedure {
    private static final Duration PATIENCE = Duration.ofSeconds(45);

    /** The daemon notices within this time that a container has gone. */
    private static final Duration RELEASE_WITHIN = Duration.ofSeconds(5);

    private static final Duration RING_WITHIN = Duration.ofSeconds(10);
    private static final Duration SILENCE = Duration.ofSeconds(5);
    private static final Duration POLL = Duration.ofMillis(200);

    private final Invocation weave;
    private final PrintWriter out;
    private final JoinToken token;
    private final MembersClient members;
    private final JoinClient daemon;
    private final MembersClient.Host host;
    private final PeerName name;
    private final IssuerClient issuer;
    private final PendingKey pending;

    /** Members that lack the revocation may still be connected. */
    private boolean isOwnKeyRefused;

    /** A key that the issuer would admit. */
    private record Offer(SigningKey key, Answer answer, JoinOutcome.Accepted terms) {}

    JoinProcedure(Invocation weave, PrintWriter out, JoinToken token, MembersClient members)
            throws IOException {
        this.weave = weave;
        this.out = out;
        this.token = token;
        this.members = members;
        daemon = new JoinClient(weave.address());
        host = MemberCommands.host(members);
        name = PeerName.parse(host.name());
        Optional<SignedDocument> departure =
                host.departureFile().flatMap(path -> new DepartureFile(path).read(token.network()));
        issuer = new IssuerClient(token, name, host.nickName(), departure, weave::complain);
        pending = new PendingKey(host.identityFile(), token.network(), name);
    }

    /**
     * Returns the exit status.
     *
     * @param mayLeave whether a member of another network may leave that
     */
    int run(boolean mayLeave) throws IOException, JoinException, InterruptedException {
        boolean isOfNetwork = host.network().equals(token.network().toString());
        boolean leaves = !progress().isSoleFounder() && !host.network().isEmpty() && !isOfNetwork;
        if (leaves && !mayLeave) {
            throw new JoinException(
                    "this host belongs to another network; to leave that, repeat the command with"
                            + " --replace");
        }
        Optional<SigningKey> own =
                isOfNetwork ? ownIdentity().map(HostIdentity::key) : Optional.empty();
        Offer offer;
        try {
            offer = preview(own);
        } catch (JoinException e) {
            if (own.isPresent() && progress().isListed() && !isOwnKeyRefused) {
                weave.complain("the token was not used: " + e.getMessage());
                return stay();
            }
            throw e;
        }
        boolean isRepeated =
                own.map(SigningKey::publicKey).equals(Optional.of(offer.key().publicKey()));
        if (isRepeated && offer.terms().issuer().equals(name)) {
            weave.complain("this host has issued the token; run the command on the new host");
            return stay();
        }
        boolean wasMember = isRepeated && progress().isListed();
        List<String> formerGroups = ownGroups();
        JoinOutcome.Accepted accepted = enrol(offer, isRepeated);
        warnOfLostGroups(formerGroups);
        MemberCommands.persistFlag(weave, host);
        pending.delete();
        requireSuccess(daemon.complete(offer.answer().given(), accepted.facts()));
        awaitConnection();
        if (leaves) {
            weave.complain(
                    "this host has left its former network; if that is still in use, revoke the"
                            + " host there");
        }
        out.println(summary(wasMember));
        return ExitStatus.OK;
    }

    private int stay() {
        MemberCommands.persistFlag(weave, host);
        out.println(summary(true));
        return ExitStatus.OK;
    }

    private String summary(boolean isRepeated) {
        return (isRepeated
                        ? "Already a member of network %s as %s(%s)"
                        : "Joined network %s as %s(%s)")
                .formatted(
                        token.network().abbreviated(), name, TerminalText.oneLine(host.nickName()));
    }

    private Progress progress() throws IOException, JoinException {
        Progress progress = Progress.of(requireSuccess(daemon.progress()));
        if (progress.isClone()) {
            throw new JoinException(
                    "another running host has this host's peer name; on the clone, "
                            + Remedies.OF_CLONE);
        }
        return progress;
    }

    private Optional<HostIdentity> ownIdentity() {
        return JoinDaemonStart.identityIn(new IdentityFile(host.identityFile()));
    }

    private List<String> ownGroups() {
        return ownIdentity().map(it -> it.certificate().grant().groups()).orElse(List.of());
    }

    /** A policy that isolates containers by their host's group stops doing so. */
    private void warnOfLostGroups(List<String> former) {
        List<String> lost = new ArrayList<>(former);
        lost.removeAll(ownGroups());
        if (!lost.isEmpty()) {
            weave.complain(
                    "warning: this host has left the groups "
                            + String.join(", ", lost)
                            + ", so their policies no longer protect its containers; to restore"
                            + " that, revoke the host, and join it with a token from `weave invite"
                            + " --group`");
        }
    }

    /** Tries the keys that the issuer may know already, and a new one if those are revoked. */
    private Offer preview(Optional<SigningKey> own) throws JoinException, InterruptedException {
        List<SigningKey> keys = new ArrayList<>();
        pending.read().ifPresent(keys::add);
        own.ifPresent(keys::add);
        keys.add(SigningKey.generate(new SecureRandom()));
        while (true) {
            SigningKey key = keys.removeFirst();
            Answer answer = issuer.preview(key);
            boolean isRevoked =
                    answer.outcome().equals(new JoinOutcome.Refused(Refusal.KEY_REVOKED));
            if (!isRevoked || keys.isEmpty()) {
                return new Offer(
                        key, answer, Remedies.accepted(answer.outcome(), answer.given(), name));
            }
            isOwnKeyRefused = true;
        }
    }

    /** Returns what to tell the issuer about this host's ring. */
    private String prepare(JoinOutcome.Accepted terms) throws IOException, InterruptedException {
        long start = System.nanoTime();
        Reply reply = daemon.prepare(terms.issuer(), terms.facts());
        while ((reply.status() == Response.SERVICE_UNAVAILABLE && !isPast(start, PATIENCE))
                || (reply.status() == JoinService.ADDRESS_CONFLICT
                        && !isPast(start, RELEASE_WITHIN))) {
            Thread.sleep(POLL);
            reply = daemon.prepare(terms.issuer(), terms.facts());
        }
        return requireSuccess(reply).strip();
    }

    /** Uses the token, and installs the identity. A member keeps the one that it has. */
    private JoinOutcome.Accepted enrol(Offer offer, boolean isRepeated)
            throws IOException, JoinException, InterruptedException {
        // Ctrl-C must not leave the daemon's allocations paused.
        Thread onExit = new Thread(this::cancel, "weave-join-cancel");
        Runtime.getRuntime().addShutdownHook(onExit);
        try {
            JoinOutcome.Accepted accepted = request(offer, isRepeated);
            if (!isRepeated || !progress().isConnected()) {
                HostIdentity identity = accepted.identity().orElseThrow();
                requireSuccess(
                        members.install(Base64.getEncoder().encodeToString(identity.encode())));
            }
            return accepted;
        } catch (JoinException | CommandException | IOException e) {
            cancel();
            throw e;
        } finally {
            Runtime.getRuntime().removeShutdownHook(onExit);
        }
    }

    /**
     * An issuer that has got a ring since the preview refuses another one, and leaves the token
     * unused. The next round then finds the address that conflicts.
     */
    private JoinOutcome.Accepted request(Offer offer, boolean isRepeated)
            throws IOException, JoinException, InterruptedException {
        String address = offer.answer().given();
        JoinOutcome.Accepted terms = offer.terms();
        boolean isKeyNew = pending.read().isEmpty();
        long start = System.nanoTime();
        while (true) {
            String ring = prepare(terms);
            if (!isRepeated) {
                pending.write(offer.key());
            }
            JoinOutcome outcome = issuer.join(offer.answer(), offer.key(), ring);
            if (isKeyNew
                    && outcome instanceof JoinOutcome.Refused(Refusal reason)
                    && reason != Refusal.NOT_STORED) {
                pending.delete();
            }
            if (!outcome.equals(new JoinOutcome.Refused(Refusal.OTHER_RING))
                    || isPast(start, RING_WITHIN)) {
                return Remedies.accepted(outcome, address, name);
            }
            cancel();
            Thread.sleep(POLL);
            terms = Remedies.accepted(issuer.preview(offer.key()).outcome(), address, name);
        }
    }

    private void cancel() {
        try {
            requireSuccess(daemon.cancel());
        } catch (IOException | CommandException _) {
            // The daemon has stopped, or ends the pause by itself.
        }
    }

    private void awaitConnection() throws IOException, JoinException, InterruptedException {
        long start = System.nanoTime();
        boolean hasSpoken = false;
        Progress progress = progress();
        for (; !progress.isConnected(); progress = progress()) {
            if (isPast(start, PATIENCE)) {
                throw new JoinException(
                        "this host is a member, but %s; weaved keeps trying, see `weave check`"
                                .formatted(obstacle(progress)));
            }
            if (!hasSpoken && isPast(start, SILENCE)) {
                weave.complain("this host is a member; waiting for a connection");
                hasSpoken = true;
            }
            Thread.sleep(POLL);
        }
        start = System.nanoTime();
        for (; progress.awaitsRing() && !isPast(start, RING_WITHIN); progress = progress()) {
            Thread.sleep(POLL);
        }
        if (progress.hasRingConflict()) {
            weave.complain("warning: the address rings conflict; see `weave ipam check`");
        } else if (progress.awaitsRing()) {
            weave.complain("this host has no address range yet; see `weave status ipam`");
        }
    }

    private static String obstacle(Progress progress) {
        if (progress.hasMemberNeighbour()) {
            return "no frames pass yet: open the mesh's UDP ports on both hosts";
        }
        return "is not connected yet"
                + (progress.errors().isEmpty()
                        ? ""
                        : " (" + String.join("; ", progress.errors()) + ")");
    }

    private static boolean isPast(long startNanos, Duration time) {
        return System.nanoTime() - startNanos >= time.toNanos();
    }
}
