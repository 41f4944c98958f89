package weave.tools.daemon;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;

/** What a node has opened, to be closed in the opposite order, whatever refuses on the way. */
public final class Closer implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved");

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final Deque<Runnable> undoing = new ArrayDeque<>();

    public <T extends AutoCloseable> T add(T resource) {
        opened.push(resource);
        return resource;
    }

    /** Says how to take back what outlives the daemon, for a start that comes to nothing. */
    public void addUndoing(Runnable undo) {
        undoing.push(undo);
    }

    @Override
    public void close() {
        while (!opened.isEmpty()) {
            try {
                opened.pop().close();
            } catch (Exception e) {
                LOG.log(Level.WARNING, "while stopping: " + e);
            }
        }
    }

    /** Closes all resources but these, which a later {@link #close} closes. */
    public void closeExcept(Set<AutoCloseable> kept) {
        List<AutoCloseable> remaining = opened.stream().filter(kept::contains).toList();
        opened.removeIf(kept::contains);
        close();
        opened.addAll(remaining);
    }

    /** Closes everything, and leaves nothing on the host that only this start has made. */
    public void giveUp() {
        close();
        while (!undoing.isEmpty()) {
            try {
                undoing.pop().run();
            } catch (RuntimeException e) {
                LOG.log(Level.WARNING, "while cleaning up after a failed start: " + e.getMessage());
            }
        }
    }
}
