package weave.tools.policy.source;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Node;

/** Combines what several sources know about the same host, such as its Node object and its peer. */
public final class NodeJoin {
    private NodeJoin() {}

    /**
     * Joins each node with one of an earlier source that has the same name, or else one of its
     * addresses. The earlier name is kept. A name that a source has twice, as with two clusters in
     * one mesh, decides nothing.
     */
    public static List<Node> of(List<List<Node>> sources) {
        List<Node> all = new ArrayList<>();
        for (List<Node> source : sources) {
            Map<String, Integer> byName = new HashMap<>();
            Map<AddressPrefix, Integer> byAddress = new HashMap<>();
            for (int i = 0; i < all.size() && !source.isEmpty(); i++) {
                byName.putIfAbsent(all.get(i).name(), i);
                for (AddressPrefix address : all.get(i).addresses()) {
                    byAddress.putIfAbsent(address, i);
                }
            }
            Map<String, Long> namesakes =
                    source.stream()
                            .collect(Collectors.groupingBy(Node::name, Collectors.counting()));
            for (Node node : source) {
                Optional.ofNullable(byName.get(node.name()))
                        .filter(_ -> node.isLocal() || namesakes.get(node.name()) == 1)
                        .or(() ->
                                union(node.addresses(), node.interfaceAddresses()).stream()
                                        .map(byAddress::get)
                                        .filter(Objects::nonNull)
                                        .findFirst())
                        .ifPresentOrElse(
                                index -> all.set(index, join(all.get(index), node)),
                                () -> all.add(node));
            }
        }
        return List.copyOf(all);
    }

    private static Node join(Node first, Node second) {
        return new Node(
                first.name(),
                union(first.addresses(), second.addresses()),
                union(first.bridgeAddresses(), second.bridgeAddresses()),
                first.bridgeAddresses().isEmpty() ? second.bridgeMac() : first.bridgeMac(),
                union(first.interfaceAddresses(), second.interfaceAddresses()),
                first.isLocal() || second.isLocal(),
                first.labels().or(second::labels));
    }

    private static List<AddressPrefix> union(List<AddressPrefix> one, List<AddressPrefix> other) {
        return Stream.concat(one.stream(), other.stream()).distinct().toList();
    }
}
