package weave.tools.docker.proxy;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import weave.tools.support.http.HttpAddress;

/**
 * A client, and the connection to Docker that is his alone. One thread hears the client, the other
 * one Docker; whatever one of them says, a byte or that no more comes, the other gets at once.
 *
 * <pre>
 *   client ── hear ──▶ requests, then maybe bare bytes ──▶ Docker
 *   client ◀── answers, then maybe bare bytes ── answer ── Docker
 * </pre>
 *
 * Messages are followed to their ends because another may come behind them that is to be changed.
 */
final class Conversation {
    private static final Logger LOG = System.getLogger("weaved");

    /** How long somebody who is told that this is the end may take to notice. */
    private static final Duration PARTING = Duration.ofSeconds(5);

    private static final byte[] CONTINUE = "HTTP/1.1 100 Continue\r\n\r\n".getBytes(US_ASCII);
    private static final int OK = 200;
    private static final int OK_MAX = 299;
    private static final int INTERNAL_SERVER_ERROR = 500;
    private static final int BAD_GATEWAY = 502;
    private static final int SERVICE_UNAVAILABLE = 503;

    private final Wire client;
    private final HttpAddress address;
    private final Changes changes;
    private final BooleanSupplier isAdmitted;
    private final CountDownLatch isHeard = new CountDownLatch(1);
    private final Incoming requests;
    private volatile Wire docker;
    private volatile Exchange current;
    private Thread answers;

    /**
     * @param address where Docker listens
     * @param isAdmitted whether the terms on which the client was accepted still hold
     */
    Conversation(Wire client, HttpAddress address, Changes changes, BooleanSupplier isAdmitted) {
        this.isAdmitted = isAdmitted;
        this.client = client;
        this.address = address;
        this.changes = changes;
        this.requests = new Incoming(client);
    }

    /** Returns when both have said their last, or one is gone. */
    void run() {
        try {
            hear();
            endDocker();
        } catch (MessageException e) {
            refuse(e);
            discard();
        } catch (IOException _) {
            discard();
        } finally {
            isHeard.countDown();
            if (answers != null) {
                join(answers);
            }
            close();
        }
    }

    /** Ends both connections at once. */
    void close() {
        close(client);
        if (docker != null) {
            close(docker);
        }
    }

    private void hear() throws IOException {
        Exchange.Next next = Exchange.Next.REQUEST;
        while (next == Exchange.Next.REQUEST && requests.awaitMore()) {
            next = request();
        }
        if (next == Exchange.Next.BYTES) {
            requests.passAll(docker);
        }
    }

    /** Passes a request on, and waits for the end of the answer, or of the client. */
    private Exchange.Next request() throws IOException {
        Head head = requests.head();
        if (head.isHttp2()) {
            connect();
            docker.write(head.bytes(), 0, head.bytes().length);
            return Exchange.Next.BYTES;
        }
        Exchange exchange = new Exchange(head.method(), Call.of(head.method(), head.target()));
        Body body = head.requestBody();
        connect();
        current = exchange;
        switch (exchange.call().kind()) {
            case CREATE, EXEC, COMMIT -> {
                if (!sendChanged(head, body, exchange)) {
                    return Exchange.Next.REQUEST;
                }
            }
            default -> {
                docker.write(head.bytes(), 0, head.bytes().length);
                requests.pass(body, docker);
            }
        }
        // Heard before the answer is there: Docker gives up work that nobody waits for.
        return requests.awaitMore() ? exchange.awaitEnd() : Exchange.Next.NOTHING;
    }

    /** Checked after connecting: the socket may by now belong to a dockerd with other settings. */
    private void connect() throws IOException {
        if (docker == null) {
            open();
        }
        if (!isAdmitted()) {
            throw new MessageException(
                    SERVICE_UNAVAILABLE, "Docker has restarted or changed its settings: try again");
        }
    }

    boolean isAdmitted() {
        return isAdmitted.getAsBoolean();
    }

    private void open() throws IOException {
        try {
            docker = ChannelWire.to(address);
        } catch (IOException e) {
            throw new MessageException(
                    SERVICE_UNAVAILABLE,
                    "Docker does not answer at " + address + ": " + e.getMessage());
        }
        answers = Thread.ofVirtual().name("weave-proxy-answers").start(this::answer);
    }

    /**
     * Sends what becomes of a request with an object of JSON.
     *
     * @return false if the client was refused; he may ask for something else
     */
    private boolean sendChanged(Head head, Body body, Exchange exchange) throws IOException {
        if (head.expectsToContinue()) {
            client.write(CONTINUE, 0, CONTINUE.length);
        }
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        body.collect(content);
        byte[] asItCame = requests.take(body, Documents.LENGTH_MAX);
        byte[] text = content.toByteArray();
        byte[] changed;
        try {
            changed = changed(text, exchange.call());
        } catch (RuntimeException e) {
            current = null;
            send(client, Refusal.of(INTERNAL_SERVER_ERROR, reason(e), true));
            return false;
        }
        if (changed == text && !head.expectsToContinue()) {
            send(docker, head.bytes(), asItCame);
        } else {
            send(docker, head.withLength(changed.length), changed);
        }
        return true;
    }

    private byte[] changed(byte[] text, Call call) throws MessageException {
        return switch (call.kind()) {
            case CREATE ->
                    Documents.change(text, asked -> changes.creating(call.container(), asked));
            case COMMIT ->
                    Documents.changeOrMake(
                            text, asked -> changes.committing(call.container(), asked));
            default -> Documents.change(text, asked -> changes.executing(call.container(), asked));
        };
    }

    private void answer() {
        boolean mayClientGoOn = false;
        try {
            mayClientGoOn = passAnswers(new Incoming(docker));
        } catch (IOException _) {
            // One of both is gone: so will be the other.
        }
        Exchange unanswered = current;
        if (unanswered != null) {
            unanswered.end(Exchange.Next.NOTHING);
        }
        try {
            client.end();
            if (!mayClientGoOn) {
                isHeard.await(PARTING.toMillis(), TimeUnit.MILLISECONDS);
                close();
            }
        } catch (IOException | InterruptedException _) {
            close();
        }
    }

    /**
     * Passes on all that Docker says.
     *
     * @return whether Docker may still listen to the client
     */
    private boolean passAnswers(Incoming from) throws IOException {
        while (from.awaitMore()) {
            Exchange exchange = current;
            if (exchange == null) {
                // Nothing was asked: Docker says why it closes, or speaks HTTP/2.
                from.passAll(client);
                return true;
            }
            if (!exchange.takeAnswer()) {
                return false;
            }
            Head head;
            Body body;
            try {
                head = from.head();
                while (head.isInterim()) {
                    client.write(head.bytes(), 0, head.bytes().length);
                    head = from.head();
                }
                body = head.responseBody(exchange.method());
            } catch (MessageException e) {
                send(client, Refusal.of(BAD_GATEWAY, "weave: " + e.getMessage(), false));
                return false;
            }
            boolean isMessage = passAnswer(from, head, body, exchange);
            if (!isMessage) {
                exchange.end(Exchange.Next.BYTES);
                from.passAll(client);
                return true;
            }
            current = null;
            exchange.end(Exchange.Next.REQUEST);
        }
        return false;
    }

    /** Returns whether that was the whole answer; else there are bytes behind it. */
    private boolean passAnswer(Incoming from, Head head, Body body, Exchange exchange)
            throws IOException {
        Call.Kind kind = exchange.call().kind();
        if (kind == Call.Kind.START && head.status() <= OK_MAX) {
            passStarted(from, head, body, exchange.call().container());
            return true;
        }
        if (kind == Call.Kind.INSPECT && head.status() == OK) {
            passInspected(from, head, body);
            return true;
        }
        client.write(head.bytes(), 0, head.bytes().length);
        if (!body.lastsUntilClose()) {
            from.pass(body, client);
        }
        return !body.lastsUntilClose();
    }

    private void passStarted(Incoming from, Head head, Body body, String container)
            throws IOException {
        byte[] rest = from.take(body, Documents.LENGTH_MAX);
        try {
            changes.started(container);
        } catch (RuntimeException e) {
            send(client, Refusal.of(INTERNAL_SERVER_ERROR, reason(e), true));
            return;
        }
        send(client, head.bytes(), rest);
    }

    private void passInspected(Incoming from, Head head, Body body) throws IOException {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        body.collect(content);
        byte[] asItCame = from.take(body, Documents.LENGTH_MAX);
        byte[] text = content.toByteArray();
        byte[] changed;
        try {
            changed = Documents.change(text, changes::inspected);
        } catch (RuntimeException e) {
            LOG.log(Level.WARNING, "proxy: docker inspect shows what Docker has: " + reason(e));
            changed = text;
        }
        if (changed == text) {
            send(client, head.bytes(), asItCame);
        } else {
            send(client, head.withLength(changed.length), changed);
        }
    }

    /** One line for the client; what nobody expected is in the log, too. */
    private static String reason(RuntimeException e) {
        if (e instanceof ChangeException) {
            return "weave: " + e.getMessage();
        }
        LOG.log(Level.ERROR, "proxy: a call to Docker failed", e);
        return "weave: internal error, see the log of weaved";
    }

    private void refuse(MessageException e) {
        Exchange exchange = current;
        if (exchange == null || exchange.takeAnswer()) {
            try {
                send(client, Refusal.of(e.status(), "weave: " + e.getMessage(), false));
                client.end();
            } catch (IOException _) {
                // Nobody is there to be told.
            }
        }
    }

    /**
     * Lets a client finish who does not know yet that nobody listens: were he cut off, what he was
     * told could be lost.
     */
    private void discard() {
        Thread limit =
                Thread.ofVirtual()
                        .start(() -> {
                            try {
                                Thread.sleep(PARTING);
                                close();
                            } catch (InterruptedException _) {
                                // He noticed.
                            }
                        });
        try {
            endDocker();
        } catch (IOException _) {
            // It is gone; what it said before may still be on its way.
        }
        try {
            while (requests.awaitMore()) {
                requests.skip();
            }
            if (answers != null) {
                join(answers);
            }
        } catch (IOException _) {
            close();
        } finally {
            limit.interrupt();
        }
    }

    private void endDocker() throws IOException {
        if (docker != null) {
            docker.end();
        }
    }

    private static void send(Wire to, byte[] head, byte[] body) throws IOException {
        ByteArrayOutputStream whole = new ByteArrayOutputStream(head.length + body.length);
        whole.writeBytes(head);
        whole.writeBytes(body);
        send(to, whole.toByteArray());
    }

    private static void send(Wire to, byte[] message) throws IOException {
        to.write(message, 0, message.length);
    }

    private static void join(Thread thread) {
        boolean isInterrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException _) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private static void close(Wire wire) {
        try {
            wire.close();
        } catch (IOException _) {
            // Then it is closed already.
        }
    }
}
