package weave.tools.policy.network;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import weave.core.policy.Policies;
import weave.gossip.membership.Digest;
import weave.gossip.membership.Membership;
import weave.gossip.membership.MeshMembership;
import weave.gossip.membership.SignedDocument;
import weave.gossip.mesh.MeshRouter;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;
import weave.tools.policy.file.LoadedPolicies;
import weave.tools.policy.file.PolicyException;
import weave.tools.policy.source.HostGroups;
import weave.tools.policy.source.PolicySource;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;

/**
 * Supplies the network's policy. The adopted version is only ever replaced by a later one that is
 * valid and usable. Without any, the source is not ready, so the kernel keeps its tables.
 *
 * <pre>
 *   control loop: review ── candidate ──▶ task: load, store ── adopted ──▶ PolicyControl
 * </pre>
 */
public final class NetworkSource implements PolicySource {
    public static final String FLAG = "--network-policy";

    private static final Logger LOG = System.getLogger("weaved.policy");
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);
    private static final String SUBJECT = "network policy";
    private static final String APPLY = "run weave policy apply on an administrator";

    private final Supplier<Optional<Membership>> membership;
    private final Supplier<Set<String>> ownGroups;
    private final EnforcedFile file;
    private final Executor loop;
    private final Task task =
            new Task("network policy", this::follow)
                    .failsWith("cannot store the enforced policy")
                    .backoff(RETRY_INTERVAL, RETRY_INTERVAL);
    private volatile Runnable changed = () -> {};
    private volatile Optional<Adopted> adopted = Optional.empty();
    private volatile Review review =
            new Review(Optional.empty(), Set.of(), Optional.empty(), Optional.empty(), "");
    private volatile Optional<Rejected> rejected = Optional.empty();

    /** The version of the last snapshot, and that of the last one that reached the kernel. */
    private volatile Optional<Adopted> planned = Optional.empty();

    private volatile Optional<SignedDocument> enforced = Optional.empty();

    /** The file's content. */
    private volatile Optional<EnforcedFile.Entry> stored;

    private record Adopted(EnforcedFile.Entry entry, Snapshot snapshot, List<Finding> findings) {
        SignedDocument document() {
            return entry.document();
        }
    }

    private record Rejected(SignedDocument document, String reason) {}

    /**
     * What the membership says of the adopted version.
     *
     * @param network empty on a host that is no member
     * @param groups this host's
     * @param last the adopted version at that time
     * @param successor the version that should replace it
     * @param invalidity why it does not count; empty if it does
     */
    private record Review(
            Optional<Digest> network,
            Set<String> groups,
            Optional<SignedDocument> last,
            Optional<SignedDocument> successor,
            String invalidity) {

        boolean isOfNetwork(Adopted version) {
            return network.equals(Optional.of(version.document().network()));
        }
    }

    /** Loads the stored versions. The suppliers are used here, and then on the control loop. */
    NetworkSource(
            Supplier<Optional<Membership>> membership,
            Supplier<Set<String>> ownGroups,
            EnforcedFile file,
            Executor loop) {
        this.membership = membership;
        this.ownGroups = ownGroups;
        this.file = file;
        this.loop = loop;
        stored = file.read();
        stored.ifPresent(this::adopt);
        review();
        adoptSuccessor();
        review();
    }

    /**
     * @param mesh has not started yet
     */
    public static NetworkSource of(MeshRouter mesh, EnforcedFile file, Executor loop) {
        MeshMembership members = mesh.membership();
        NetworkSource source =
                new NetworkSource(
                        members::current,
                        () -> HostGroups.ownGroups(members, mesh.name()),
                        file,
                        loop);
        members.onChange(source::membershipChanged);
        return source;
    }

    @Override
    public void begin(Scheduler scheduler, Runnable listener) {
        changed = listener;
        scheduler.start(task);
    }

    /** On the control loop. */
    void membershipChanged() {
        Review before = review;
        review();
        if (!review.equals(before)) {
            task.trigger();
            changed.run();
        }
    }

    private void review() {
        Optional<Membership> own = membership.get();
        Optional<Digest> network = own.map(it -> it.identity().network());
        Optional<SignedDocument> last = last();
        String invalidity = "";
        if (last.isPresent() && !network.equals(last.map(SignedDocument::network))) {
            invalidity = "is of a network that this host has left";
        } else if (last.isPresent() && !own.get().isValid(last.get())) {
            invalidity = "is void, or its author is not known here";
        }
        review =
                new Review(
                        network,
                        ownGroups.get(),
                        last,
                        own.flatMap(it -> it.policyAfter(last)),
                        invalidity);
    }

    /** A stored version that this release cannot load still bars all earlier ones. */
    private Optional<SignedDocument> last() {
        return adopted.map(Adopted::entry).or(() -> stored).map(EnforcedFile.Entry::document);
    }

    /** Gives the members the adopted version back if they have lost it. */
    private void restore() {
        membership.get().ifPresent(own -> own.mergeDocuments(adopted().stream().toList()));
    }

    /** Runs as the task. */
    void follow() throws IOException {
        if (adoptSuccessor()) {
            changed.run();
        }
        loop.execute(() -> {
            restore();
            membershipChanged();
        });
        Review now = review;
        adopted =
                adopted.map(old ->
                        now.isOfNetwork(old)
                                ? new Adopted(
                                        new EnforcedFile.Entry(now.groups, old.document()),
                                        old.snapshot,
                                        old.findings)
                                : old);
        Optional<EnforcedFile.Entry> wanted = adopted.map(Adopted::entry);
        if (wanted.isPresent() && !wanted.equals(stored)) {
            file.write(wanted.get());
            stored = wanted;
        }
    }

    private boolean adoptSuccessor() {
        Review now = review;
        Optional<SignedDocument> next = now.successor;
        return next.isPresent()
                && now.last.equals(last())
                && !next.equals(rejected.map(Rejected::document))
                && adopt(new EnforcedFile.Entry(now.groups, next.get()));
    }

    private boolean adopt(EnforcedFile.Entry entry) {
        String name = PolicyHistory.name(entry.document().version());
        LoadedPolicies loaded;
        try {
            loaded = PolicyHistory.of(entry.document()).newest().text().load(name);
        } catch (PolicyException unusable) {
            LOG.log(Level.WARNING, unusable.getMessage() + "; the enforced policies stay");
            rejected = Optional.of(new Rejected(entry.document(), unusable.getMessage()));
            return false;
        }
        adopted = Optional.of(new Adopted(entry, Snapshot.of(loaded), loaded.findings()));
        rejected = Optional.empty();
        LOG.log(Level.INFO, "Enforcing " + name);
        return true;
    }

    @Override
    public boolean isReady() {
        return adopted.isPresent();
    }

    @Override
    public Snapshot snapshot() {
        Optional<Adopted> now = adopted;
        planned = now;
        return now.map(Adopted::snapshot).orElse(Snapshot.EMPTY);
    }

    /** For the last snapshot: a former network's rules select by the groups in that network. */
    @Override
    public Optional<Set<String>> hostGroups() {
        Review now = review;
        return planned.map(one -> now.isOfNetwork(one) ? now.groups : one.entry.groups());
    }

    @Override
    public void applied(Policies policies) {
        enforced = planned.map(Adopted::document);
    }

    /** The version in the kernel's tables; empty until this daemon has written one. */
    Optional<SignedDocument> enforced() {
        return enforced;
    }

    /** The version that is enforced or about to be, if it is of this host's network. */
    Optional<SignedDocument> adopted() {
        return adopted.filter(review::isOfNetwork).map(Adopted::document);
    }

    /** Whether the enforced version is void or of another network. */
    boolean isInvalid() {
        return !review.invalidity.isEmpty();
    }

    /** Why the newest version cannot be loaded here; empty if it can. */
    Optional<String> rejection() {
        Optional<SignedDocument> newest = review.successor;
        return rejected.filter(it -> adopted.isEmpty() || newest.equals(Optional.of(it.document)))
                .map(Rejected::reason);
    }

    @Override
    public Optional<String> attachObstacle() {
        return isMissing()
                ? Optional.of(FLAG + ": this host has no valid policy to attach with; " + remedy())
                : Optional.empty();
    }

    private boolean isMissing() {
        return adopted.isEmpty() || isInvalid();
    }

    private String remedy() {
        return review.network.isPresent()
                ? APPLY
                : "join a network, or found one with weave invite and run weave policy apply";
    }

    @Override
    public Optional<String> trouble() {
        return task.trouble();
    }

    @Override
    public List<Finding> findings() {
        List<Finding> all = new ArrayList<>();
        if (isMissing()) {
            String message =
                    "this host has no valid version of the network's policy, so it attaches"
                            + " nothing; attached containers keep their rules, or are blocked";
            all.add(Finding.fail(Reasons.NETWORK_POLICY_MISSING, SUBJECT, message, remedy()));
        }
        String invalidity = review.invalidity;
        adopted.ifPresent(one -> {
            String version = "version " + one.document().version();
            if (!invalidity.isEmpty()) {
                String message = "the enforced " + version + " " + invalidity + "; its rules stay";
                all.add(Finding.warn(Reasons.NETWORK_POLICY_STALE, version, message, remedy()));
            }
            all.addAll(one.findings);
        });
        rejection()
                .map(reason ->
                        Finding.warn(
                                Reasons.NETWORK_POLICY_STALE,
                                SUBJECT,
                                reason + "; the enforced policies stay",
                                "upgrade weaved here, or " + APPLY))
                .ifPresent(all::add);
        return all;
    }

    /** A successor reads the file next, so a write in progress ends first. */
    @Override
    public void close() {
        task.close(CLOSE_TIMEOUT);
    }
}
