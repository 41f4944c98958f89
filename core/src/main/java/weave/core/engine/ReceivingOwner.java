package weave.core.engine;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import weave.core.tuning.Tuning;

/**
 * Which queue's ingress uses a lane's decoder and replay window. The conductor says where it should
 * be, and only the present owner gives it away, between two messages. So the decoder has one user
 * at a time without a lock, and a datagram cannot be replayed through another queue.
 */
public final class ReceivingOwner {
    private final AtomicInteger queue = new AtomicInteger();
    private final AtomicInteger wanted = new AtomicInteger();

    /** Authenticated datagrams, by the queue that they arrived at. Written by the owner. */
    private final AtomicLongArray arrivals = new AtomicLongArray(Tuning.QUEUES_MAX);

    ReceivingOwner() {}

    /** To be called before the engine has the lane. */
    void begin(int home) {
        queue.set(home);
        wanted.set(home);
    }

    /** The owner, as an ingress must see it before it begins a message. */
    int resolve(int asking) {
        int present = queue.getAcquire();
        int next = wanted.getOpaque();
        if (present != asking || next == present) {
            return present;
        }
        queue.setRelease(next);
        return next;
    }

    boolean is(int asking) {
        return queue.getAcquire() == asking;
    }

    void arrivedAt(int arrival) {
        arrivals.setOpaque(arrival, arrivals.getPlain(arrival) + 1);
    }

    // --- Used by the conductor.

    public long arrivals(int arrival) {
        return arrivals.getOpaque(arrival);
    }

    public int wanted() {
        return wanted.getOpaque();
    }

    public void want(int next) {
        wanted.setOpaque(next);
    }
}
