package weave.tools.membership.join;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import weave.core.peer.PeerName;
import weave.gossip.join.JoinHandshake;
import weave.gossip.join.JoinOutcome;
import weave.gossip.membership.JoinToken;
import weave.gossip.membership.Refusal;
import weave.gossip.membership.SignedDocument;
import weave.gossip.membership.SigningKey;
import weave.gossip.mesh.MeshConfig;
import weave.gossip.mesh.PeerSyntax;
import weave.tools.support.TerminalText;
import weave.tools.support.task.Threads;

/** Finds a token's issuer among the token's addresses, and requests a certificate from it. */
public final class IssuerClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final Duration SILENCE = Duration.ofSeconds(3);

    /** Between the starts of two attempts, as in RFC 8305. */
    private static final Duration STAGGER = Duration.ofMillis(250);

    /** One of this host's own addresses, such as Docker's, is unlikely to be the issuer's. */
    private static final Duration LOCAL_DELAY = Duration.ofSeconds(1);

    private static final int REQUESTS_MAX = 3;
    private static final String NO_RESPONSE = "no response";

    private final JoinToken token;
    private final PeerName name;
    private final String nickName;
    private final Optional<SignedDocument> departure;
    private final Consumer<String> progress;
    private final SecureRandom random = new SecureRandom();

    /**
     * The outcome at one address.
     *
     * @param given the address as the token has it
     */
    public record Answer(String given, InetSocketAddress address, JoinOutcome outcome) {}

    private interface Attempt {
        Answer run() throws InterruptedException;
    }

    /**
     * @param departure of the key that this host had before a reset
     */
    public IssuerClient(
            JoinToken token,
            PeerName name,
            String nickName,
            Optional<SignedDocument> departure,
            Consumer<String> progress) {
        this.token = token;
        this.name = name;
        this.nickName = nickName;
        this.departure = departure;
        this.progress = progress;
    }

    /**
     * Asks whether a key would be admitted, which leaves the token unused.
     *
     * @return an acceptance or a refusal
     * @throws JoinException if no address leads to the issuer
     */
    public Answer preview(SigningKey key) throws JoinException, InterruptedException {
        BlockingQueue<Answer> answers = new LinkedBlockingQueue<>();
        List<Thread> threads = new ArrayList<>();
        try {
            List<String> addresses = token.addresses().stream().distinct().toList();
            for (int i = 0; i < addresses.size(); i++) {
                String given = addresses.get(i);
                Duration delay = STAGGER.multipliedBy(i);
                threads.add(start(delay, () -> previewAt(given, key), answers));
            }
            return await(addresses, answers);
        } finally {
            threads.forEach(Thread::interrupt);
        }
    }

    /**
     * Uses the token. The same key is accepted again, so a lost answer is requested again.
     *
     * @param ring the daemon's offer
     */
    public JoinOutcome join(Answer preview, SigningKey key, String ring)
            throws InterruptedException {
        JoinOutcome outcome = exchange(preview.address(), handshake(key, false).offering(ring));
        for (int i = 1; i < REQUESTS_MAX && outcome instanceof JoinOutcome.Failed; i++) {
            progress.accept("no certificate from " + preview.given() + " yet; asking again");
            Thread.sleep(Duration.ofSeconds(1));
            outcome = exchange(preview.address(), handshake(key, false).offering(ring));
        }
        return outcome;
    }

    private Answer await(List<String> addresses, BlockingQueue<Answer> answers)
            throws JoinException, InterruptedException {
        Map<String, String> failures = new LinkedHashMap<>();
        addresses.forEach(given -> failures.put(given, NO_RESPONSE));
        Answer elsewhere = null;
        // A name server may take longer than any attempt.
        long deadline = System.nanoTime() + TIMEOUT.multipliedBy(2).toNanos();
        boolean hasSpoken = false;
        for (int left = addresses.size(); left > 0 && deadline - System.nanoTime() > 0; ) {
            Answer answer = answers.poll(SILENCE.toMillis(), TimeUnit.MILLISECONDS);
            if (answer == null) {
                if (!hasSpoken) {
                    progress.accept("waiting for the issuer at " + String.join(", ", addresses));
                }
                hasSpoken = true;
            } else if (isFinal(answer)) {
                return answer;
            } else if (answer.outcome() instanceof JoinOutcome.Failed(String reason)) {
                failures.put(answer.given(), TerminalText.oneLine(reason));
                left--;
            } else {
                elsewhere = answer;
                left--;
            }
        }
        if (elsewhere != null) {
            return elsewhere;
        }
        throw new JoinException(
                failures.entrySet().stream()
                        .map(it -> it.getKey() + ": " + it.getValue())
                        .collect(
                                Collectors.joining(
                                        "; ",
                                        "cannot reach the token's issuer (",
                                        "); start weaved there and open its mesh ports, or use"
                                                + " `weave invite --address` with an address that"
                                                + " this host can reach")));
    }

    /** Another member may have an address that was, or also is, the issuer's. */
    private static boolean isFinal(Answer answer) {
        return !(answer.outcome() instanceof JoinOutcome.Failed)
                && !answer.outcome().equals(new JoinOutcome.Refused(Refusal.TOKEN_UNKNOWN));
    }

    /** Tries all IP addresses of a name, so that a dead one does not hide the others. */
    private Answer previewAt(String given, SigningKey key) throws InterruptedException {
        InetSocketAddress named =
                PeerSyntax.unresolved(given, MeshConfig.PORT_DEFAULT).orElse(null);
        Answer best = new Answer(given, named, new JoinOutcome.Failed("invalid address"));
        if (named == null) {
            return best;
        }
        BlockingQueue<Answer> answers = new LinkedBlockingQueue<>();
        List<Thread> threads = new ArrayList<>();
        try {
            InetAddress[] all = InetAddress.getAllByName(named.getHostString());
            for (int i = 0; i < all.length; i++) {
                InetSocketAddress address = new InetSocketAddress(all[i], named.getPort());
                Duration wait =
                        STAGGER.multipliedBy(i).plus(isLocal(all[i]) ? LOCAL_DELAY : Duration.ZERO);
                Attempt attempt =
                        () -> new Answer(given, address, exchange(address, handshake(key, true)));
                threads.add(start(wait, attempt, answers));
            }
            for (int i = 0; i < all.length && !isFinal(best); i++) {
                Answer next = answers.take();
                best = isFinal(next) || best.outcome() instanceof JoinOutcome.Failed ? next : best;
            }
        } catch (UnknownHostException _) {
            best = new Answer(given, named, new JoinOutcome.Failed("the name does not resolve"));
        } finally {
            threads.forEach(Thread::interrupt);
        }
        return best;
    }

    /** An attempt that is under way ends by its timeout, and does not delay the exit. */
    private static Thread start(Duration delay, Attempt attempt, BlockingQueue<Answer> answers) {
        return Threads.startOnPlatform(
                "weave-join",
                () -> {
                    try {
                        Thread.sleep(delay);
                        answers.add(attempt.run());
                    } catch (InterruptedException _) {
                        // Another address has answered.
                    }
                });
    }

    private static boolean isLocal(InetAddress address) {
        try {
            return NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException _) {
            return false;
        }
    }

    private JoinHandshake handshake(SigningKey key, boolean isPreview) {
        return new JoinHandshake(token, key, name, nickName, isPreview, random).after(departure);
    }

    private JoinOutcome exchange(InetSocketAddress address, JoinHandshake handshake) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(address, (int) TIMEOUT.toMillis());
            converse(socket, handshake, deadline);
        } catch (SocketTimeoutException _) {
            return new JoinOutcome.Failed(NO_RESPONSE);
        } catch (IOException e) {
            return new JoinOutcome.Failed(String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT));
        }
        return handshake.outcome().orElseThrow();
    }

    private static void converse(Socket socket, JoinHandshake handshake, long deadline)
            throws IOException {
        byte[] buffer = new byte[8192];
        try {
            socket.setTcpNoDelay(true);
            socket.getOutputStream().write(handshake.start());
            while (handshake.outcome().isEmpty()) {
                long millis = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
                if (millis <= 0) {
                    throw new SocketTimeoutException();
                }
                socket.setSoTimeout((int) millis);
                int length = socket.getInputStream().read(buffer);
                if (length < 0) {
                    handshake.endOfStream();
                } else {
                    socket.getOutputStream()
                            .write(handshake.receive(ByteBuffer.wrap(buffer, 0, length)));
                }
            }
        } catch (SocketException _) {
            handshake.endOfStream();
        }
    }
}
