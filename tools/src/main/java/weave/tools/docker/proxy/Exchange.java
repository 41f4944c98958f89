package weave.tools.docker.proxy;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A request and its answer, between the thread that hears the client and that which hears Docker.
 */
final class Exchange {
    /** What the client's next bytes are. */
    enum Next {
        REQUEST,
        /** For a program in a container, or in a protocol that is none of ours. */
        BYTES,
        /** Nobody takes them. */
        NOTHING
    }

    private final String method;
    private final Call call;
    private final AtomicBoolean isAnswered = new AtomicBoolean();
    private final CompletableFuture<Next> next = new CompletableFuture<>();

    Exchange(String method, Call call) {
        this.method = method;
        this.call = call;
    }

    String method() {
        return method;
    }

    Call call() {
        return call;
    }

    /** Whether the caller is the one who answers the client: only the first one is. */
    boolean takeAnswer() {
        return isAnswered.compareAndSet(false, true);
    }

    void end(Next following) {
        next.complete(following);
    }

    /** Waits for the answer's end, or for a beginning that shows that it is no message. */
    Next awaitEnd() {
        return next.join();
    }
}
