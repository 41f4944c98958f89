package weave.tools.policy.source;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import weave.core.peer.PeerName;
import weave.gossip.membership.Member;
import weave.gossip.membership.MeshMembership;

/** The groups that the members' certificates carry, copied from the control loop. Thread-safe. */
public final class HostGroups {
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile Set<String> own = Set.of();
    private volatile Map<PeerName, Set<String>> ofMembers = Map.of();

    HostGroups() {}

    /** Call it before the mesh starts. */
    public static HostGroups following(MeshMembership membership, PeerName self) {
        HostGroups groups = new HostGroups();
        groups.copy(membership, self);
        membership.onChange(() -> groups.copy(membership, self));
        return groups;
    }

    private void copy(MeshMembership membership, PeerName self) {
        Map<PeerName, Set<String>> all = new HashMap<>();
        membership.current().stream()
                .flatMap(network -> network.roster().members().stream())
                .filter(Member::isLive)
                .forEach(member -> all.put(member.name(), membership.groupsOf(member.name())));
        set(ownGroups(membership, self), all);
    }

    /** This host keeps them when it is revoked, or policies would stop isolating its containers. */
    public static Set<String> ownGroups(MeshMembership membership, PeerName self) {
        Set<String> own = new HashSet<>(membership.groupsOf(self));
        membership
                .current()
                .ifPresent(it -> own.addAll(it.identity().certificate().grant().groups()));
        return own;
    }

    void set(Set<String> ofThisHost, Map<PeerName, Set<String>> ofAll) {
        if (!own.equals(ofThisHost) || !ofMembers.equals(ofAll)) {
            own = ofThisHost;
            ofMembers = ofAll;
            listeners.forEach(Runnable::run);
        }
    }

    /** The listener runs on the control loop. */
    void onChange(Runnable listener) {
        listeners.add(listener);
    }

    Set<String> own() {
        return own;
    }

    /** Empty unless the peer is known to be a member. */
    Optional<Set<String>> of(PeerName peer) {
        return Optional.ofNullable(ofMembers.get(peer));
    }
}
