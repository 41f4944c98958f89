package weave.tools.workload;

import static weave.tools.workload.namespace.ContainerInterface.ATTACHED_NAME;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import weave.gossip.ipam.Cidr;
import weave.tools.workload.addressing.AddressPool;
import weave.tools.workload.namespace.AttachedContainers.Attached;
import weave.tools.workload.namespace.Identity;

/**
 * Puts those who are there after a start of the daemon back into their places. Meanwhile some may
 * have ended whose namespace others go on using: what they had is filed under one who is there.
 */
final class Readmission {
    private final Collection<Attached> seen;
    private final AttachmentRecord last;
    private final AddressPool pool;

    /** Under whom the pool has addresses, of those who were attached. */
    private final Map<Cidr, String> owners = new HashMap<>();

    Readmission(Collection<Attached> seen, AttachmentRecord last, AddressPool pool) {
        this.seen = seen;
        this.last = last;
        this.pool = pool;
        for (String ident : last.idents()) {
            pool.all(ident).forEach(cidr -> owners.put(cidr, ident));
        }
    }

    /** The interfaces, each {@link Attached#withMoved with the addresses} that the record has. */
    static List<Attached> withMoved(List<Attached> seen, AttachmentRecord last) {
        Set<Cidr> configured = new HashSet<>();
        seen.forEach(one -> configured.addAll(one.addresses()));
        return seen.stream()
                .map(one ->
                        one.withMoved(
                                last.given().entrySet().stream()
                                        .filter(_ -> one.name().equals(ATTACHED_NAME))
                                        .filter(given -> isThere(given.getKey(), one))
                                        .flatMap(given -> given.getValue().stream())
                                        .filter(cidr -> !configured.contains(cidr))
                                        .toList()))
                .toList();
    }

    PluggedNamespace admit(Attached attached) {
        Map<Cidr, String> filed = new HashMap<>();
        for (Cidr cidr : attached.addresses()) {
            String owner = owners.get(pool.twins().inRing(cidr));
            if (owner != null && !isElsewhere(owner, cidr, attached)) {
                filed.put(cidr, owner);
            }
        }
        String keeper = keeper(attached, filed.values());
        filed.forEach((cidr, owner) -> {
            if (!owner.equals(keeper)) {
                pool.handOver(owner, keeper, cidr);
            }
        });
        PluggedNamespace namespace = new PluggedNamespace(attached.inode(), keeper);
        Set<Cidr> rest = new LinkedHashSet<>(attached.addresses());
        for (String ident : last.idents()) {
            if (!ident.equals(keeper) && isIn(ident, attached)) {
                Set<Cidr> given = given(ident, attached, filed);
                namespace.give(ident, 0, given);
                rest.removeAll(given);
            }
        }
        if (last.given().containsKey(keeper)) {
            namespace.give(keeper, 0, given(keeper, attached, filed));
        } else if (namespace.members().isEmpty() || last.idents().contains(keeper)) {
            namespace.give(keeper, 0, rest);
        }
        return namespace;
    }

    /** The first container in it, if that is known; it may be in several where one runs others. */
    private String keeper(Attached attached, Collection<String> owners) {
        if (attached.containers().isEmpty() && !owners.isEmpty()) {
            return Collections.min(owners);
        }
        boolean isUnique =
                seen.stream()
                        .filter(other -> other.ident().equals(attached.ident()))
                        .allMatch(other -> other.inode() == attached.inode());
        return isUnique ? attached.ident() : Identity.ofNamespace(attached.inode());
    }

    /** Whether an address is in use twice, and belongs to the other one. */
    private boolean isElsewhere(String owner, Cidr cidr, Attached attached) {
        return seen.stream()
                .filter(other -> other.inode() != attached.inode())
                .filter(other -> other.addresses().contains(cidr))
                .anyMatch(other -> isThere(owner, other));
    }

    private boolean isIn(String ident, Attached attached) {
        Set<Cidr> given = last.given().getOrDefault(ident, Set.of());
        // Where the kernel does not tell whose processes are there, the addresses do.
        return isThere(ident, attached)
                || attached.containers().isEmpty()
                        && !Collections.disjoint(given, attached.addresses())
                        && seen.stream().noneMatch(other -> isThere(ident, other));
    }

    private static boolean isThere(String ident, Attached attached) {
        return attached.containers().contains(ident)
                || attached.ident().equals(ident)
                || Identity.ofNamespace(attached.inode()).equals(ident);
    }

    private Set<Cidr> given(String ident, Attached attached, Map<Cidr, String> filed) {
        Set<Cidr> given = new LinkedHashSet<>(attached.addresses());
        Set<Cidr> known = last.given().get(ident);
        given.removeIf(
                cidr -> known == null ? !ident.equals(filed.get(cidr)) : !known.contains(cidr));
        return given;
    }
}
