package weave.gossip.ipam;

import java.util.concurrent.TimeUnit;
import weave.gossip.mesh.Cancellable;
import weave.gossip.mesh.ControlLoop;

/**
 * Resumes waiting operations when an {@link IpamMesh#hold} ends. The mesh does not report that, and
 * the allocator's next tick may be seconds away. The watch runs only during a hold that can end.
 */
final class HoldWatch {
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final IpamMesh mesh;
    private final ControlLoop loop;
    private final Runnable resume;
    private Cancellable next = () -> {};
    private boolean mayStart = true;

    HoldWatch(IpamMesh mesh, ControlLoop loop, Runnable resume) {
        this.mesh = mesh;
        this.loop = loop;
        this.resume = resume;
    }

    /** To be called after every event that may have left an operation waiting. */
    void startIfHeld() {
        if (mayStart && mesh.hold().isPresent() && mesh.exclusion().isEmpty()) {
            mayStart = false;
            next = loop.schedule(INTERVAL_NANOS, this::check);
        }
    }

    void stop() {
        mayStart = false;
        next.cancel();
    }

    private void check() {
        mayStart = true;
        if (mesh.hold().isEmpty()) {
            resume.run();
        } else {
            startIfHeld();
        }
    }
}
