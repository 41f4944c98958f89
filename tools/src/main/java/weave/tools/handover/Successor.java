package weave.tools.handover;

import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import weave.tools.daemon.Inheritance;
import weave.tools.daemon.Inheritance.Resource;

/** A daemon that has requested a handover, as the running daemon sees it. */
public final class Successor implements AutoCloseable {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);
    private static final int REQUEST_MESSAGES_MAX = 64;

    /** Longer than {@link Predecessor#START_TIMEOUT}, after which a successor exits by itself. */
    private static final Duration START_TIMEOUT = Predecessor.START_TIMEOUT.plusSeconds(10);

    private final MessageSocket socket;
    private final Map<String, String> terms;
    private final int pid;

    private Successor(MessageSocket socket, Map<String, String> terms) throws IOException {
        this.socket = socket;
        this.terms = terms;
        this.pid = socket.peerPid();
    }

    static Successor read(MessageSocket socket) throws IOException {
        Map<String, String> terms = new HashMap<>();
        for (int i = 0; i < REQUEST_MESSAGES_MAX; i++) {
            Message message = next(socket, REQUEST_TIMEOUT);
            if (message.is(Message.TERMS)) {
                terms.put(message.key(), message.value());
            } else if (message.is(Message.REQUEST)) {
                if (!message.value().equals(Message.VERSION)) {
                    throw new IOException("it uses another version of the handover protocol");
                }
                return new Successor(socket, terms);
            }
        }
        throw new IOException("it sent no request");
    }

    /** Its process id; 0 if it is in another PID namespace. */
    public int pid() {
        return pid;
    }

    /** The resources that it would open with the same settings as this daemon has. */
    public Set<Resource> usable(Map<Resource, String> ownTerms) {
        Set<Resource> usable = EnumSet.noneOf(Resource.class);
        ownTerms.forEach((resource, own) -> {
            if (own.equals(terms.get(resource.name()))) {
                usable.add(resource);
            }
        });
        return usable;
    }

    /**
     * Lets it start. The state lock must be free.
     *
     * @param inheritance stays the caller's
     * @param variables the service manager's part of the environment
     */
    public void offer(Inheritance inheritance, Map<String, String> variables) throws IOException {
        for (Resource resource : Resource.values()) {
            List<Integer> descriptors = inheritance.peek(resource);
            if (!descriptors.isEmpty()) {
                socket.send(new Message(Message.RESOURCE, resource.name(), "", descriptors));
            }
        }
        if (inheritance.hasNeighbours()) {
            socket.send(Message.of(Message.NEIGHBOURS));
        }
        for (Map.Entry<String, String> variable : variables.entrySet()) {
            socket.send(Message.of(Message.VARIABLE, variable.getKey(), variable.getValue()));
        }
        socket.send(Message.of(Message.OFFER));
    }

    /**
     * Waits until it has started.
     *
     * @param stopForwarding runs when it is ready to forward
     * @throws IOException if it has failed
     */
    public void awaitStart(Runnable stopForwarding) throws IOException {
        while (true) {
            Message message = next(socket, START_TIMEOUT);
            if (message.is(Message.DONE)) {
                return;
            }
            if (message.is(Message.STOP)) {
                stopForwarding.run();
                socket.send(Message.of(Message.STOPPED));
            }
        }
    }

    private static Message next(MessageSocket socket, Duration timeout) throws IOException {
        Message message = socket.receive(timeout);
        MessageSocket.closeAll(message.descriptors());
        return message;
    }

    @Override
    public void close() {
        socket.close();
    }
}
