package weave.tools.cni;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import weave.gossip.ipam.Cidr;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.linux.LinuxException;
import weave.tools.workload.AddressPool;
import weave.tools.workload.AddressesInUse;
import weave.tools.workload.HostEnds;

/**
 * Compares who has addresses with who lives, for containers whose end nobody told of: the host, the
 * runtime or the daemon was down. A port of ours is gone with the namespace at its other end.
 * Addresses that others have plugged in are looked for in all namespaces.
 */
final class Survivors {
    private static final Logger LOG = System.getLogger("weaved.cni");

    /** Who has just been lent an address has not put it on its interface yet. */
    private static final long UNUSED_NANOS = Duration.ofMinutes(1).toNanos();

    private final CniNetwork network;
    private final AddressPool pool;
    private final PodNames pods;
    private final HostEnds host;
    private final LongSupplier clockNanos;

    /** Since when addresses that others plug in have not been seen. */
    private final Map<Attachment, Long> unusedSince = new HashMap<>();

    /** The first look confirms the saved addresses of the containers that still run. */
    private boolean hasLooked;

    private long lookedNanos;
    private Set<Integer> looseBefore = Set.of();

    Survivors(
            CniNetwork network,
            AddressPool pool,
            PodNames pods,
            HostEnds host,
            LongSupplier clockNanos) {
        this.network = network;
        this.pool = pool;
        this.pods = pods;
        this.host = host;
        this.clockNanos = clockNanos;
        this.lookedNanos = clockNanos.getAsLong() - UNUSED_NANOS;
    }

    /** Takes back what those had who are gone, and puts the others back on a new bridge. */
    synchronized void look() {
        Map<Boolean, List<Attachment>> all =
                pool.containers().stream()
                        .flatMap(ident -> Attachment.ofIdent(ident).stream())
                        .collect(Collectors.partitioningBy(Attachment::isOurs));
        if (!all.get(true).isEmpty()) {
            lookAtPorts(all.get(true));
        }
        hasLooked = true;
        lookAtAddresses(all.get(false));
    }

    private void lookAtPorts(List<Attachment> attachments) {
        Map<String, Link> links = new HashMap<>();
        try (Links present = new Links()) {
            present.all().forEach(link -> links.put(link.name(), link));
        }
        Set<Integer> loose = new HashSet<>();
        for (Attachment attachment : attachments) {
            Link port = links.get(attachment.port());
            if (port == null) {
                String name = pods.in(attachment.ident());
                if (network.deleteIfUnplugged(attachment)) {
                    LOG.log(Level.INFO, name + " is gone");
                }
                continue;
            }
            pods.learn(attachment, port);
            if (!hasLooked) {
                pool.all(attachment.ident()).forEach(cidr -> pool.adopt(attachment.ident(), cidr));
            }
            if (port.masterIndex() == 0) {
                loose.add(port.index());
            }
        }
        // One that is being plugged in is loose for a moment, too.
        List<Integer> left = loose.stream().filter(looseBefore::contains).toList();
        if (!left.isEmpty()) {
            host.plugInAgain(left);
        }
        looseBefore = loose;
    }

    private void lookAtAddresses(List<Attachment> attachments) {
        unusedSince.keySet().retainAll(attachments);
        long now = clockNanos.getAsLong();
        if (attachments.isEmpty() || now - lookedNanos < UNUSED_NANOS / 2) {
            return;
        }
        lookedNanos = now;
        Set<InetAddress> used = AddressesInUse.now();
        for (Attachment attachment : attachments) {
            List<Cidr> own = pool.all(attachment.ident());
            if (own.stream().anyMatch(cidr -> used.contains(cidr.address()))) {
                unusedSince.remove(attachment);
            } else if (now - unusedSince.computeIfAbsent(attachment, _ -> now) >= UNUSED_NANOS) {
                String name = pods.in(attachment.ident());
                network.delete(attachment);
                LOG.log(Level.INFO, name + " is gone, and its address free");
            }
        }
    }

    /** The same; trouble goes to the log. */
    void lookQuietly() {
        try {
            look();
        } catch (LinuxException | CniException refused) {
            LOG.log(Level.WARNING, refused.getMessage());
        } catch (RuntimeException bug) {
            LOG.log(Level.ERROR, "looking after containers failed", bug);
        }
    }
}
