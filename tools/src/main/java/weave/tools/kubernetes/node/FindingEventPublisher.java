package weave.tools.kubernetes.node;

import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import weave.tools.daemon.findings.FindingReport;
import weave.tools.daemon.findings.Reasons;
import weave.tools.kubernetes.api.ObjectWarning;

/**
 * Publishes findings as node events, and warnings as events of their objects, bounded in number and
 * rate. Not thread-safe.
 */
public final class FindingEventPublisher {
    /** A wrong password shows in the first few; a thousand events would hide everything else. */
    private static final int PER_REASON_MAX = 5;

    /** Requests are limited by a token bucket of this size, with one new token per interval. */
    private static final int BURST = 20;

    private static final long TOKEN_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** A finding must last this long, so that transient start-up states create no event. */
    private static final long OWN_DELAY_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The same for findings about peers, each of which restarts during a rolling update. */
    private static final long PEER_DELAY_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The server deletes events after an hour, and rejects a duplicate before that. */
    private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** The server's limit for the note of an event. */
    private static final int MESSAGE_MAX = 1024;

    private final NodeReporter reporter;

    /** When each current finding is to be published next. */
    private final Map<Key, Long> dueNanos = new HashMap<>();

    /** When each current warning about an object is to be published next. */
    private final Map<Key, Long> objectsDueNanos = new HashMap<>();

    /** The advisories that were published. They last until a restart and are not repeated. */
    private final Set<Key> advised = new HashSet<>();

    /** When the token bucket is full again; in the past if it is. */
    private long fullNanos;

    /** A finding's stable identity; its message changes with counters and retries. */
    private record Key(String reason, String subject) {
        static Key of(FindingReport finding) {
            boolean hasPeer = !finding.peer().isEmpty();
            return new Key(finding.reason(), hasPeer ? finding.peer() : finding.subject());
        }
    }

    public FindingEventPublisher(NodeReporter reporter, long nowNanos) {
        this.reporter = reporter;
        this.fullNanos = nowNanos;
    }

    /**
     * Publishes those of the current findings that are due.
     *
     * @return false if the rate limit has held some back
     * @throws IOException if an event is rejected; the next call retries
     */
    public boolean publishDue(String node, List<FindingReport> findings, long nowNanos)
            throws IOException {
        Map<Key, FindingReport> current = selected(findings);
        current.keySet().removeAll(advised);
        dueNanos.keySet().retainAll(current.keySet());
        current.forEach((key, finding) ->
                dueNanos.putIfAbsent(
                        key, nowNanos + (isOfPeer(finding) ? PEER_DELAY_NANOS : OWN_DELAY_NANOS)));
        for (Map.Entry<Key, FindingReport> one : current.entrySet()) {
            if (nowNanos - dueNanos.get(one.getKey()) >= 0) {
                if (!takeToken(nowNanos)) {
                    return false;
                }
                publish(node, one.getKey(), one.getValue());
                dueNanos.put(one.getKey(), nowNanos + REPEAT_NANOS);
                if (one.getValue().advises()) {
                    advised.add(one.getKey());
                }
            }
        }
        return true;
    }

    /**
     * Likewise for the warnings about objects, those that have waited longest first.
     *
     * @throws IOException if an event is rejected; that warning is retried after the others
     */
    public void publishDueWarnings(String node, List<ObjectWarning> warnings, long nowNanos)
            throws IOException {
        Map<Key, ObjectWarning> current = new HashMap<>();
        warnings.forEach(one -> current.put(new Key(one.reason(), one.identity()), one));
        objectsDueNanos.keySet().retainAll(current.keySet());
        current.keySet()
                .forEach(key -> objectsDueNanos.putIfAbsent(key, nowNanos + OWN_DELAY_NANOS));
        List<Key> due =
                current.keySet().stream()
                        .filter(key -> nowNanos - objectsDueNanos.get(key) >= 0)
                        .sorted(
                                Comparator.comparingLong(
                                        key -> objectsDueNanos.get(key) - nowNanos))
                        .toList();
        for (Key key : due) {
            if (!takeToken(nowNanos)) {
                return;
            }
            ObjectWarning warning = current.get(key);
            objectsDueNanos.put(key, nowNanos);
            reporter.warn(
                    node,
                    warning,
                    shortened(
                            (warning.isOfNode() ? "node " + node + ": " : "") + warning.message()));
            objectsDueNanos.put(key, nowNanos + REPEAT_NANOS);
        }
    }

    private static String shortened(String text) {
        return text.substring(0, Math.min(text.length(), MESSAGE_MAX));
    }

    private static Map<Key, FindingReport> selected(List<FindingReport> findings) {
        Map<Key, FindingReport> selected = new LinkedHashMap<>();
        Map<String, Integer> counts = new HashMap<>();
        for (FindingReport finding : findings) {
            if (!isOfApiServer(finding)
                    && counts.merge(finding.reason(), 1, Integer::sum) <= PER_REASON_MAX) {
                selected.putIfAbsent(Key.of(finding), finding);
            }
        }
        return selected;
    }

    /** An API server outage could be published only after it has ended. */
    private static boolean isOfApiServer(FindingReport finding) {
        return finding.reason().equals(Reasons.SERVICE_TROUBLE)
                && finding.area().equals("kubernetes");
    }

    private static boolean isOfPeer(FindingReport finding) {
        return finding.area().equals(FindingReport.HOST)
                || finding.area().equals(FindingReport.CONNECTION);
    }

    /** Whether many nodes may report it, with the same subject. */
    private static boolean isMeshWide(FindingReport finding) {
        return switch (finding.reason()) {
            case "RingConflict", "DuplicateAddress", Reasons.POLICIES_AUDITED -> true;
            // The clone itself fails, and its node needs an event of its own.
            case Reasons.DUPLICATE_PEER_NAME -> !finding.fails();
            default -> isOfPeer(finding) || finding.advises();
        };
    }

    private boolean takeToken(long nowNanos) {
        long missingNanos = Math.max(0, fullNanos - nowNanos) + TOKEN_NANOS;
        if (missingNanos > BURST * TOKEN_NANOS) {
            return false;
        }
        fullNanos = nowNanos + missingNanos;
        return true;
    }

    private void publish(String node, Key key, FindingReport finding) throws IOException {
        boolean isAnonymous =
                finding.reason().equals(Reasons.SERVICE_TROUBLE)
                        || finding.area().equals(FindingReport.DAEMON);
        String text =
                (isAnonymous ? finding.subject() + ": " : "")
                        + finding.message()
                        + (finding.remedy().isEmpty() ? "" : ": " + finding.remedy());
        String message = shortened(text);
        if (isMeshWide(finding)) {
            reporter.warnOnceInCluster(node, key.reason(), key.subject(), message);
        } else {
            reporter.warn(node, key.reason(), message);
        }
    }
}
