package weave.tools.cni;

import java.util.HashSet;
import java.util.Set;

/** One lock for each attachment: calls about different attachments run concurrently. */
final class AttachmentLocks {
    private final Set<Attachment> locked = new HashSet<>();

    /** Not interruptible: an operation that the caller has begun must be completed. */
    synchronized void lock(Attachment attachment) {
        boolean wasInterrupted = false;
        while (!locked.add(attachment)) {
            try {
                wait();
            } catch (InterruptedException _) {
                wasInterrupted = true;
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    synchronized boolean tryLock(Attachment attachment) {
        return locked.add(attachment);
    }

    synchronized void unlock(Attachment attachment) {
        locked.remove(attachment);
        notifyAll();
    }
}
