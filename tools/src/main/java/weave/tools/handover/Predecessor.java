package weave.tools.handover;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import weave.tools.daemon.Inheritance;
import weave.tools.daemon.Inheritance.Resource;

/** The running daemon, as its successor sees it. To close it before {@link #dismiss} aborts. */
public final class Predecessor implements AutoCloseable {
    /** How long a successor may take from the offer until it has started. */
    public static final Duration START_TIMEOUT = Duration.ofSeconds(40);

    private static final Logger LOG = System.getLogger("weaved");
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(30);

    private final MessageSocket socket;
    private final Inheritance inheritance = new Inheritance();
    private final Map<String, String> variables = new HashMap<>();

    private Predecessor(MessageSocket socket) {
        this.socket = socket;
    }

    /**
     * Requests a handover, and waits until the running daemon has released the state.
     *
     * @param terms for each resource, the settings with which this daemon would open it
     * @throws IOException if that daemon refuses or does not respond
     */
    public static Predecessor request(Path path, Map<Resource, String> terms) throws IOException {
        Predecessor predecessor = new Predecessor(MessageSocket.connect(path));
        try {
            predecessor.sendRequest(terms);
            predecessor.receiveOffer();
            return predecessor;
        } catch (IOException e) {
            predecessor.close();
            throw e;
        }
    }

    private void sendRequest(Map<Resource, String> terms) throws IOException {
        if (socket.peerUid() != HandoverListener.ownerOf(Path.of("/proc/self"))) {
            throw new IOException("it runs as user " + socket.peerUid());
        }
        for (Map.Entry<Resource, String> one : terms.entrySet()) {
            socket.send(Message.of(Message.TERMS, one.getKey().name(), one.getValue()));
        }
        socket.send(Message.of(Message.REQUEST, "version", Message.VERSION));
    }

    private void receiveOffer() throws IOException {
        Message message;
        do {
            message = socket.receive(RESPONSE_TIMEOUT);
            Optional<Resource> resource = resourceOf(message);
            if (resource.isPresent()) {
                inheritance.add(resource.get(), message.descriptors());
            } else {
                MessageSocket.closeAll(message.descriptors());
            }
            if (message.is(Message.NEIGHBOURS)) {
                inheritance.expectNeighbours();
            } else if (message.is(Message.VARIABLE)) {
                variables.put(message.key(), message.value());
            }
        } while (!message.is(Message.OFFER));
        if (!inheritance.peek(Resource.TAP).isEmpty()) {
            inheritance.forwardsUntil(this::stop);
        }
    }

    private static Optional<Resource> resourceOf(Message message) {
        return Stream.of(Resource.values())
                .filter(one -> message.is(Message.RESOURCE) && one.name().equals(message.key()))
                .findFirst();
    }

    /** Closed with this. */
    public Inheritance inheritance() {
        return inheritance;
    }

    /** The service manager's part of its environment. */
    public Map<String, String> variables() {
        return Map.copyOf(variables);
    }

    private void stop() {
        try {
            socket.send(Message.of(Message.STOP));
            socket.receive(RESPONSE_TIMEOUT);
        } catch (IOException e) {
            // If it has died, its port is free. If not, the start fails at that port.
            LOG.log(
                    Level.WARNING,
                    "the previous daemon did not confirm its stop: " + e.getMessage());
        }
    }

    /** Lets it exit, and waits until it has named this process to the service manager. */
    public void dismiss() {
        try {
            socket.send(Message.of(Message.DONE));
            socket.receive(RESPONSE_TIMEOUT);
        } catch (IOException expected) {
            LOG.log(Level.DEBUG, "the previous daemon is exiting: " + expected.getMessage());
        }
    }

    @Override
    public void close() {
        inheritance.close();
        socket.close();
    }
}
