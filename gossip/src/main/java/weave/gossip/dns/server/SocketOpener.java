package weave.gossip.dns.server;

import java.util.function.Supplier;

/** Runs the code that creates a socket, for example in another network namespace. */
@FunctionalInterface
public interface SocketOpener {
    /** Returns the result of {@code creation}. */
    <T> T open(Supplier<T> creation);
}
