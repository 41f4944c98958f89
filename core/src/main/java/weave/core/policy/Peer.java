package weave.core.policy;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Who may be at the other end of a connection. */
public sealed interface Peer {
    /**
     * Whether somebody is meant.
     *
     * @param home the namespace of the policy
     * @param namespaces the labels of each
     */
    boolean fits(String home, Remote remote, Map<String, Map<String, String>> namespaces);

    /**
     * Containers.
     *
     * @param namespaces in which they are; empty for the policy's own
     * @param isOfCluster whether it is part of a cluster's policy, and so matches no outsider
     */
    record Workloads(Selector selector, Optional<Selector> namespaces, boolean isOfCluster)
            implements Peer {
        /** For a policy from a file. */
        public Workloads(Selector selector, Optional<Selector> namespaces) {
            this(selector, namespaces, false);
        }

        @Override
        public boolean fits(
                String home, Remote remote, Map<String, Map<String, String>> namespaceLabels) {
            if (remote.workload().isEmpty()) {
                return false;
            }
            Workload workload = remote.workload().get();
            return !(isOfCluster && workload.isOutsider())
                    && fitsNamespace(home, workload.namespace(), namespaceLabels)
                    && selector.selects(workload);
        }

        boolean fitsNamespace(
                String home, String namespace, Map<String, Map<String, String>> namespaceLabels) {
            return namespaces
                    .map(wanted ->
                            wanted.selects(namespaceLabels.getOrDefault(namespace, Map.of())))
                    .orElseGet(() -> namespace.equals(home));
        }
    }

    /**
     * Addresses, be they of hosts or containers. A bridge address also matches if one of its node's
     * addresses does, unless a hole is exactly that bridge address.
     *
     * @param holes in it
     */
    record Block(AddressPrefix prefix, List<AddressPrefix> holes) implements Peer {
        @Override
        public boolean fits(
                String home, Remote remote, Map<String, Map<String, String>> namespaceLabels) {
            return contains(remote.address())
                    || remote.nodeAddresses().stream().anyMatch(this::contains)
                            && !holes.contains(remote.address());
        }

        private boolean contains(AddressPrefix address) {
            return prefix.contains(address) && holes.stream().noneMatch(h -> h.contains(address));
        }
    }

    /** The addresses and bridge addresses of the nodes that have these labels. */
    record Nodes(Selector selector) implements Peer {
        @Override
        public boolean fits(
                String home, Remote remote, Map<String, Map<String, String>> namespaceLabels) {
            return remote.nodeLabels().filter(selector::selects).isPresent();
        }
    }

    /** The addresses that the container has resolved under a matching name. Only Accept has it. */
    record Domain(DomainPattern pattern) implements Peer {
        @Override
        public boolean fits(
                String home, Remote remote, Map<String, Map<String, String>> namespaceLabels) {
            return !remote.domainNames().isEmpty()
                    && remote.domainNames().stream().anyMatch(pattern::matches);
        }
    }

    /** Overlay addresses without a known owner, which a new pod of any namespace may have. */
    record UnknownPods() implements Peer {
        @Override
        public boolean fits(
                String home, Remote remote, Map<String, Map<String, String>> namespaceLabels) {
            return remote.isUnknownPod();
        }
    }

    /**
     * Containers on hosts whose groups are unknown.
     *
     * @param containers the conditions that they must meet besides
     */
    record UnknownGroups(Workloads containers) implements Peer {
        /** The containers that a peer with host groups may turn out to match. */
        static UnknownGroups of(Workloads peer) {
            return new UnknownGroups(
                    new Workloads(peer.selector.onAnyHost(), peer.namespaces, peer.isOfCluster));
        }

        @Override
        public boolean fits(
                String home, Remote remote, Map<String, Map<String, String>> namespaceLabels) {
            return remote.workload().filter(one -> one.hostGroups().isEmpty()).isPresent()
                    && containers.fits(home, remote, namespaceLabels);
        }
    }
}
