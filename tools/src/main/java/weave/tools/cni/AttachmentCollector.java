package weave.tools.cni;

import com.fasterxml.jackson.databind.JsonNode;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import weave.linux.LinuxException;
import weave.tools.cni.AttachmentFiles.Entry;
import weave.tools.workload.addressing.AddressPool;
import weave.tools.workload.namespace.AddressesInUse;
import weave.tools.workload.namespace.ProcessNamespaces;

/**
 * Deletes the attachments that the list of a CNI GC omits. Several runtimes may share a network,
 * and each lists only its own, so an attachment that is still in use stays.
 */
record AttachmentCollector(AttachmentManager attachments, AttachmentFiles files, AddressPool pool) {
    private static final Logger LOG = System.getLogger("weaved.cni");

    /** The second is in the first edition of version 1.1.0 of the specification. */
    private static final List<String> KEYS =
            List.of("cni.dev/valid-attachments", "cni.dev/attachments");

    /** How long another runtime has after its ADD to start a process in the namespace. */
    private static final Duration GRACE = Duration.ofSeconds(3);

    /**
     * @throws CniException if the list is invalid, or after all others if a deletion has failed
     */
    void collect(CniRequest request) {
        Optional<Set<Attachment>> valid = validAttachments(request);
        if (valid.isEmpty() || request.network().isEmpty()) {
            return;
        }
        List<Entry> unlisted =
                files.all().stream()
                        .filter(one -> one.network().equals(request.network()))
                        .filter(one -> one.attachment().hasPort() == request.hasPorts())
                        .filter(one -> !valid.get().contains(one.attachment()))
                        .toList();
        if (!unlisted.isEmpty() && awaitGrace(unlisted)) {
            deleteAll(unused(unlisted));
        }
    }

    /** Empty without a list, which is not the same as an empty list; libcni writes that as null. */
    static Optional<Set<Attachment>> validAttachments(CniRequest request) {
        JsonNode configuration = request.configuration();
        return KEYS.stream()
                .filter(configuration::has)
                .findFirst()
                .map(key -> parse(key, configuration.get(key), request.hasPorts()));
    }

    private static Set<Attachment> parse(String key, JsonNode list, boolean hasPorts) {
        Set<Attachment> valid = new HashSet<>();
        boolean isValid = list.isArray() || list.isNull();
        for (JsonNode one : list) {
            JsonNode id = one.path("containerID");
            JsonNode name = one.path("ifname");
            isValid &=
                    id.isTextual()
                            && !id.asText().isEmpty()
                            && name.isTextual()
                            && !name.asText().isEmpty();
            valid.add(new Attachment(id.asText(), name.asText(), hasPorts));
        }
        if (!isValid) {
            throw new CniException(
                    CniException.BAD_CONFIGURATION,
                    key + ": want a list of objects that each have a containerID and an ifname");
        }
        return valid;
    }

    /** Returns false if interrupted. */
    private static boolean awaitGrace(List<Entry> entries) {
        Instant newest =
                entries.stream().map(Entry::added).max(Comparator.naturalOrder()).orElseThrow();
        Duration age = Duration.between(newest, Instant.now());
        try {
            Thread.sleep(age.isNegative() ? GRACE : GRACE.minus(age));
            return true;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private List<Entry> unused(List<Entry> entries) {
        // The calling plugin is a process of the runtime's.
        if (!ProcessNamespaces.isVisible(Set.of("weave-net", "weave-ipam", "weave-cni"))) {
            LOG.log(
                    Level.WARNING,
                    "GC keeps unlisted containers, because weaved cannot see the runtime's"
                            + " processes: give it the host's PID namespace and CAP_SYS_PTRACE");
            return List.of();
        }
        try {
            if (entries.getFirst().attachment().hasPort()) {
                Set<String> running = ProcessNamespaces.portsWithProcesses();
                return entries.stream()
                        .filter(one -> !running.contains(one.attachment().port()))
                        .toList();
            }
            // Another plugin's interface cannot be removed, so its address must not be reused.
            Set<InetAddress> used = AddressesInUse.now();
            return entries.stream()
                    .filter(one -> !pool.hasAny(one.attachment().ident(), used))
                    .toList();
        } catch (LinuxException refused) {
            throw new CniException(
                    CniException.IO_FAILURE,
                    "cannot list containers: " + refused.getMessage(),
                    refused);
        }
    }

    private void deleteAll(List<Entry> entries) {
        List<CniException> failures = new ArrayList<>();
        for (Entry entry : entries) {
            try {
                if (attachments.deleteIfUnchanged(entry)) {
                    LOG.log(
                            Level.INFO,
                            "GC released "
                                    + entry.addresses()
                                    + " of "
                                    + entry.attachment().containerId());
                }
            } catch (CniException failed) {
                failures.add(failed);
            }
        }
        if (!failures.isEmpty()) {
            throw failures.getFirst();
        }
    }
}
