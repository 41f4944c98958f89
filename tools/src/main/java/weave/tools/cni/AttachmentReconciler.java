package weave.tools.cni;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import weave.kernel.link.Link;
import weave.tools.host.monitor.HostSnapshot;
import weave.tools.workload.PortReconciler;
import weave.tools.workload.addressing.AddressPool;
import weave.tools.workload.namespace.AddressesInUse;

/**
 * Compares the address pool with the kernel, to find containers whose deletion was never reported
 * because the host, the runtime or the daemon was down. A port disappears with the namespace at its
 * other end. Addresses that {@code weave-ipam} allocated are searched for in all namespaces.
 */
final class AttachmentReconciler implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved.cni");

    /** An address from {@code weave-ipam} is not on an interface at once. */
    private static final long GRACE_NANOS = Duration.ofMinutes(1).toNanos();

    private final AttachmentManager attachments;
    private final AttachmentFiles files;
    private final AddressPool pool;
    private final PortReconciler.Watch watch;
    private final UnaryOperator<String> displayName;

    /** Since when the addresses of {@code weave-ipam} attachments have been on no interface. */
    private final Map<Attachment, Long> unusedSinceNanos = new HashMap<>();

    private long searchedNanos = System.nanoTime() - GRACE_NANOS;

    /**
     * @param displayName turns an ident into a name for the log
     */
    AttachmentReconciler(
            PortReconciler ports,
            AttachmentManager attachments,
            AttachmentFiles files,
            AddressPool pool,
            UnaryOperator<String> displayName) {
        this.attachments = attachments;
        this.files = files;
        this.pool = pool;
        this.displayName = displayName;
        this.watch =
                ports.watch(
                        () -> attachments(true),
                        (now, one) -> now.link(one.port()),
                        this::portGone);
    }

    /** Deletes the attachments that no longer exist. */
    void reconcile() {
        watch.check();
        reconcileAddresses();
    }

    /** Reports the attachments of the last run whose ports exist. */
    void adopt(HostSnapshot now) {
        Map<Attachment, Link> inherited = new LinkedHashMap<>();
        attachments(true)
                .forEach(one -> now.link(one.port()).ifPresent(port -> inherited.put(one, port)));
        if (!inherited.isEmpty()) {
            attachments.adopt(inherited);
        }
    }

    private List<Attachment> attachments(boolean withPort) {
        // The pool does not know those whose addresses are all outside the range.
        return Stream.concat(
                        pool.containers().stream()
                                .flatMap(ident -> Attachment.ofIdent(ident).stream()),
                        files.attachments().stream())
                .distinct()
                .filter(one -> one.hasPort() == withPort)
                .toList();
    }

    private void portGone(Attachment attachment) {
        String name = displayName.apply(attachment.ident());
        attachments.deleteIfPortIsGone(attachment, () -> LOG.log(Level.INFO, name + " is gone"));
    }

    /** Releases the addresses of {@code weave-ipam} that have been on no interface for a while. */
    synchronized void reconcileAddresses() {
        List<Attachment> all = attachments(false);
        unusedSinceNanos.keySet().retainAll(all);
        long now = System.nanoTime();
        if (all.isEmpty() || now - searchedNanos < GRACE_NANOS / 2) {
            return;
        }
        searchedNanos = now;
        Set<InetAddress> used = AddressesInUse.now();
        for (Attachment attachment : all) {
            if (pool.hasAny(attachment.ident(), used)) {
                unusedSinceNanos.remove(attachment);
            } else if (now - unusedSinceNanos.computeIfAbsent(attachment, _ -> now)
                    >= GRACE_NANOS) {
                attachments.delete(attachment);
                LOG.log(Level.INFO, attachment.containerId() + " is gone; released its address");
            }
        }
    }

    @Override
    public void close() {
        watch.close();
    }
}
