package weave.tools.docker.proxy;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/** The state of one request, shared by a connection's request thread and response thread. */
final class Exchange {
    /** How the client's next bytes are handled. */
    enum Next {
        REQUEST,
        /** Forwarded unparsed: a container's standard input, or another protocol. */
        RAW,
        /** Not forwarded: the connection is ending. */
        NOTHING
    }

    private final String method;
    private final ApiCall call;
    private final AtomicBoolean isClaimed = new AtomicBoolean();
    private final CompletableFuture<Next> next = new CompletableFuture<>();

    Exchange(String method, ApiCall call) {
        this.method = method;
        this.call = call;
    }

    String method() {
        return method;
    }

    ApiCall call() {
        return call;
    }

    /** Whether the caller may send the response; true for the first caller only. */
    boolean claimResponse() {
        return isClaimed.compareAndSet(false, true);
    }

    void complete(Next following) {
        next.complete(following);
    }

    /** Waits for the end of the response, or for a response that switches to a raw stream. */
    Next awaitCompletion() {
        return next.join();
    }
}
