package weave.core.fastdp;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/**
 * Carries one connection's control messages about direct routing between the mesh and the kernel
 * datapath. Each message replaces the previous one of its kind, so only the latest is kept.
 * Thread-safe.
 */
public final class DirectChannel {
    private final boolean isPeerEnabled;
    private final BiConsumer<Integer, byte[]> sender;
    private final Map<Integer, byte[]> inbox = new ConcurrentHashMap<>();
    private volatile Runnable listener = () -> {};
    private volatile boolean isClosed;

    /**
     * @param isPeerEnabled whether the neighbour has announced direct routing
     * @param sender sends a control message with this tag, without blocking
     */
    public DirectChannel(boolean isPeerEnabled, BiConsumer<Integer, byte[]> sender) {
        this.isPeerEnabled = isPeerEnabled;
        this.sender = sender;
    }

    public boolean isPeerEnabled() {
        return isPeerEnabled;
    }

    /** Sets the listener for new messages and the connection's end. It must not block. */
    public void onChange(Runnable receiver) {
        listener = receiver;
    }

    public void send(int tag, byte[] payload) {
        sender.accept(tag, payload);
    }

    /** Stores a message from the neighbour; those of other features are ignored. */
    public void received(int tag, byte[] payload) {
        if (tag == FastControl.DIRECT_OFFER
                || tag == FastControl.DIRECT_ACK
                || tag == FastControl.DIRECT_PROBE_LOST) {
            inbox.put(tag, payload);
            listener.run();
        }
    }

    /** Removes the latest message with this tag. */
    public Optional<byte[]> poll(int tag) {
        return Optional.ofNullable(inbox.remove(tag));
    }

    public void close() {
        isClosed = true;
        listener.run();
    }

    public boolean isClosed() {
        return isClosed;
    }
}
