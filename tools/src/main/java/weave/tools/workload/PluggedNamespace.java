package weave.tools.workload;

import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongFunction;
import weave.gossip.ipam.Cidr;
import weave.tools.workload.namespace.Identity;

/**
 * A network namespace on the switch, and who of those in it was attached. There are several where
 * containers share one, as Docker's do with {@code --net=container:app}: then an address is in use
 * as long as one of them is there.
 */
final class PluggedNamespace {
    private final long inode;
    private String keeper;
    private final Map<String, Member> members = new TreeMap<>();

    /**
     * One who was attached.
     *
     * @param pid of a process of it, or 0 if none is known
     * @param addresses those it was given
     */
    private record Member(long pid, Set<Cidr> addresses) {}

    /**
     * @param keeper under whose ident the pool has all addresses of the namespace
     */
    PluggedNamespace(long inode, String keeper) {
        this.inode = inode;
        this.keeper = keeper;
    }

    long inode() {
        return inode;
    }

    String keeper() {
        return keeper;
    }

    void keeper(String other) {
        keeper = other;
    }

    /** Who was attached, in order. */
    Set<String> members() {
        return members.keySet();
    }

    /** Who is shown as attached: if nobody was who is still there, the keeper. */
    Set<String> shown() {
        return members.isEmpty() ? Set.of(keeper) : members.keySet();
    }

    boolean knows(String ident) {
        return keeper.equals(ident) || members.containsKey(ident);
    }

    Set<Cidr> addressesOf(String ident) {
        return members.containsKey(ident) ? members.get(ident).addresses : Set.of();
    }

    void give(String ident, long pid, Collection<Cidr> addresses) {
        Set<Cidr> all = new LinkedHashSet<>(addressesOf(ident));
        all.addAll(addresses);
        members.put(ident, new Member(pid, all));
    }

    /** Somebody gives addresses up; without any left, it is not attached any more. */
    void takeFrom(String ident, Collection<Cidr> addresses) {
        Set<Cidr> left = new LinkedHashSet<>(addressesOf(ident));
        left.removeAll(addresses);
        if (left.isEmpty()) {
            members.remove(ident);
        } else {
            members.put(ident, new Member(members.get(ident).pid, left));
        }
    }

    void remove(String ident) {
        members.remove(ident);
    }

    /**
     * Whether somebody is in it now.
     *
     * @param containersIn the ids of containers that have processes in a namespace, by its inode
     */
    boolean isIn(String ident, LongFunction<List<String>> containersIn) {
        return ident.equals(Identity.ofNamespace(inode))
                || hasProcess(ident)
                || containersIn.apply(inode).contains(ident);
    }

    private boolean hasProcess(String ident) {
        long pid = members.containsKey(ident) ? members.get(ident).pid : 0;
        return pid > 0 && Identity.inodeOf(Path.of("/proc/" + pid + "/ns/net")) == inode;
    }

    /** Who else is in it now, whether attached or not; the first one has been for longest. */
    List<String> others(String ident, LongFunction<List<String>> containersIn) {
        Set<String> others = new LinkedHashSet<>(containersIn.apply(inode));
        members.keySet().stream().filter(one -> isIn(one, containersIn)).forEach(others::add);
        others.remove(ident);
        return List.copyOf(others);
    }
}
