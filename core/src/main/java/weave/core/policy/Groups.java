package weave.core.policy;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import weave.core.policy.PolicyCompiler.Verdicts;

/**
 * Addresses that some sides treat alike: the same peers of their rules fit them. There are only as
 * many groups as rules tell apart, not as many as containers.
 */
final class Groups {
    /** Bounds the verdict cache, in which each address range would have an entry. */
    private static final int CACHED_VERDICTS_MAX = 1 << 14;

    private final Map<String, Map<String, String>> namespaces;
    private final Map<Condition, Integer> conditions = new LinkedHashMap<>();

    /** Conditions that containers fit by namespace and labels alone: those of one namespace. */
    private final Map<String, List<Condition>> ofOneNamespace = new HashMap<>();

    /** The same of several namespaces. */
    private final List<Condition> ofLabels = new ArrayList<>();

    private final List<Condition> ofOthers = new ArrayList<>();

    /** Ranges of addresses, by their first bits: there may be thousands. */
    private final Map<AddressPrefix, List<Condition>> ofBlocks = new HashMap<>();

    private final Map<LabelSet, List<Integer>> ofLabelSets = new HashMap<>();
    private final Map<Signature, Integer> numbers = new HashMap<>();
    private final List<Remote> examples = new ArrayList<>();

    /**
     * Which groups fit a condition, by its number. Lists, not bit sets: those would grow with
     * conditions times groups, and each address range is both.
     */
    private final List<List<Integer>> fitting = new ArrayList<>();

    /** Which groups have ports with names, where such names matter. */
    private final BitSet withPorts = new BitSet();

    private final Map<AddressPrefix, Integer> byAddress = new HashMap<>();
    private final boolean hasPortNames;

    /** The number of groups of address ranges, which come first. */
    private final int ofRanges;

    /** The lengths of the prefixes that rules name, the longest first. */
    private final TreeSet<Integer> lengths = new TreeSet<>((one, other) -> other - one);

    /**
     * A peer that some rule has.
     *
     * @param home the policy's namespace, where that matters
     */
    private record Condition(String home, Peer peer) {
        static Condition of(String home, Peer peer) {
            boolean isHomeMeant =
                    peer instanceof Peer.Workloads workloads && workloads.namespaces().isEmpty();
            return new Condition(isHomeMeant ? home : "", peer);
        }

        boolean isOfLabels() {
            return peer instanceof Peer.Workloads workloads && workloads.selector().isOfLabels();
        }
    }

    /** The conditions that hold for somebody, and the names of ports there as far as needed. */
    private record Signature(List<Integer> conditions, List<Workload.NamedPort> ports) {}

    /** What many containers have in common. */
    private record LabelSet(String namespace, Map<String, String> labels, boolean isOutsider) {}

    /** Between two prefixes that rules name, all addresses are alike, except the network's. */
    Groups(Collection<Side> sides, Map<String, Map<String, String>> namespaces, Network network) {
        this.namespaces = namespaces;
        this.hasPortNames =
                sides.stream()
                        .anyMatch(side ->
                                side.direction() == Direction.EGRESS && side.hasPortNames());
        sides.forEach(side ->
                side.rules()
                        .forEach(rule ->
                                rule.rule()
                                        .peers()
                                        .forEach(peer -> note(Condition.of(rule.home(), peer)))));
        List<AddressPrefix> prefixes =
                new ArrayList<>(List.of(AddressPrefix.IPV4, AddressPrefix.IPV6));
        for (Condition condition : conditions.keySet()) {
            if (condition.peer instanceof Peer.Block block) {
                prefixes.add(block.prefix());
                prefixes.addAll(block.holes());
            } else if (condition.peer instanceof Peer.UnknownPods) {
                prefixes.addAll(network.ranges().overlay());
            }
        }
        prefixes.forEach(prefix -> lengths.add(prefix.length()));
        for (AddressPrefix prefix : prefixes) {
            byAddress.computeIfAbsent(prefix, _ -> group(network.range(prefix)));
        }
        ofRanges = examples.size();
        if (conditions.keySet().stream().anyMatch(one -> one.peer instanceof Peer.Nodes)) {
            network.nodes().stream()
                    .flatMap(node -> node.addresses().stream())
                    .map(network::remote)
                    .forEach(this::add);
        }
        network.identifiedAddresses().map(network::remote).forEach(this::add);
        // All groups exist now, and the verdicts need the memory of these indexes.
        ofBlocks.clear();
        numbers.clear();
    }

    private void note(Condition condition) {
        if (conditions.putIfAbsent(condition, conditions.size()) == null) {
            fitting.add(List.of());
            if (condition.peer instanceof Peer.Block block) {
                append(ofBlocks, block.prefix(), condition);
            } else if (condition.peer instanceof Peer.Domain) {
                // The names of an address differ by container, so they form no groups.
                return;
            } else if (!condition.isOfLabels()) {
                ofOthers.add(condition);
            } else if (condition.home.isEmpty()) {
                ofLabels.add(condition);
            } else {
                ofOneNamespace
                        .computeIfAbsent(condition.home, _ -> new ArrayList<>())
                        .add(condition);
            }
        }
    }

    private static <K, V> void append(Map<K, List<V>> lists, K key, V element) {
        lists.put(key, appended(lists.getOrDefault(key, List.of()), element));
    }

    /** Most lists keep one element, for which an {@link ArrayList} takes twice the memory. */
    private static <T> List<T> appended(List<T> list, T element) {
        if (list.isEmpty()) {
            return List.of(element);
        }
        List<T> grown = list.size() == 1 ? new ArrayList<>(list) : list;
        grown.add(element);
        return grown;
    }

    /** An address that is in the same group as those around it needs no entry of its own. */
    private void add(Remote remote) {
        int group = group(remote);
        if (around(remote.address()) != group) {
            byAddress.put(remote.address(), group);
        }
    }

    /** The group of a single address. */
    int of(AddressPrefix address) {
        Integer own = byAddress.get(address);
        return own != null ? own : around(address);
    }

    private int around(AddressPrefix address) {
        for (int length : lengths) {
            AddressPrefix prefix = new AddressPrefix(address.high(), address.low(), length);
            Integer group = byAddress.get(prefix);
            if (group != null && prefix.contains(address)) {
                return group;
            }
        }
        throw new IllegalStateException(address + " is in no prefix");
    }

    private int group(Remote remote) {
        List<Integer> holding = new ArrayList<>();
        remote.workload()
                .ifPresent(workload ->
                        holding.addAll(
                                ofLabelSets.computeIfAbsent(
                                        new LabelSet(
                                                workload.namespace(),
                                                workload.labels(),
                                                workload.isOutsider()),
                                        labels -> fitting(labels, remote))));
        add(holding, ofOthers, remote);
        addBlocks(holding, remote.address(), remote);
        remote.nodeAddresses().forEach(address -> addBlocks(holding, address, remote));
        List<Workload.NamedPort> ports = hasPortNames ? remote.ports() : List.of();
        holding.sort(null);
        // A block may contain both a bridge address and a node address.
        List<Integer> distinct =
                remote.nodeAddresses().isEmpty()
                        ? List.copyOf(holding)
                        : holding.stream().distinct().toList();
        return numbers.computeIfAbsent(
                new Signature(distinct, ports),
                _ -> {
                    Integer number = examples.size();
                    examples.add(remote);
                    distinct.forEach(one -> fitting.set(one, appended(fitting.get(one), number)));
                    withPorts.set(number, !ports.isEmpty());
                    return number;
                });
    }

    /** Adds the blocks around one of the remote's addresses that match it. */
    private void addBlocks(List<Integer> holding, AddressPrefix address, Remote remote) {
        for (int length : lengths) {
            if (length <= address.length()) {
                AddressPrefix prefix = new AddressPrefix(address.high(), address.low(), length);
                add(holding, ofBlocks.getOrDefault(prefix, List.of()), remote);
            }
        }
    }

    private List<Integer> fitting(LabelSet labels, Remote remote) {
        List<Integer> holding = new ArrayList<>();
        add(holding, ofOneNamespace.getOrDefault(labels.namespace, List.of()), remote);
        add(holding, ofLabels, remote);
        return holding;
    }

    private void add(List<Integer> holding, List<Condition> some, Remote remote) {
        for (Condition condition : some) {
            if (condition.peer.fits(condition.home, remote, namespaces)) {
                holding.add(conditions.get(condition));
            }
        }
    }

    int count() {
        return examples.size();
    }

    /** One address of a group. */
    Remote example(int group) {
        return examples.get(group);
    }

    Map<AddressPrefix, Integer> byAddress() {
        return byAddress;
    }

    private int[] conditionsOf(Side side) {
        return side.rules()
                .flatMap(rule ->
                        rule.rule().peers().stream().map(peer -> Condition.of(rule.home(), peer)))
                .mapToInt(conditions::get)
                .distinct()
                .toArray();
    }

    /**
     * The groups of address ranges that a side may treat differently from a range that none of its
     * peers matches.
     */
    List<Integer> rangesMatchedBy(Side side) {
        return Arrays.stream(conditionsOf(side))
                .mapToObj(fitting::get)
                .flatMap(List::stream)
                .filter(group -> group < ofRanges)
                .distinct()
                .sorted()
                .toList();
    }

    /** One address of the first group of address ranges that is not among these, if any. */
    Optional<Remote> rangeOutside(List<Integer> sorted) {
        int group = 0;
        while (group < sorted.size() && sorted.get(group) == group) {
            group++;
        }
        return group < ofRanges ? Optional.of(examples.get(group)) : Optional.empty();
    }

    /** What a side says of each group: the same where the same of its own conditions hold. */
    Verdicts verdicts(Side side) {
        int[] own = conditionsOf(side);
        boolean doPortsMatter = side.direction() == Direction.EGRESS && side.hasPortNames();
        TreeMap<Integer, List<Integer>> special = new TreeMap<>();
        for (int i = 0; i < own.length; i++) {
            Integer condition = i;
            fitting.get(own[i]).forEach(group -> append(special, group, condition));
        }
        if (doPortsMatter) {
            withPorts.stream().forEach(group -> special.computeIfAbsent(group, _ -> List.of()));
        }
        int usual = 0;
        while (special.containsKey(usual)) {
            usual++;
        }
        PortSet usually = usual < count() ? side.allowed(examples.get(usual)) : PortSet.NONE;
        RuleIndex rules = new RuleIndex(side, own);
        Map<Signature, PortSet> known = new HashMap<>();
        Map<Integer, PortSet> others = new LinkedHashMap<>();
        // Entries are removed as the result grows, to lower the peak of memory.
        while (!special.isEmpty()) {
            Integer group = special.firstKey();
            List<Integer> holding = special.remove(group);
            if (known.size() == CACHED_VERDICTS_MAX) {
                known.clear();
            }
            Remote example = examples.get(group);
            List<Workload.NamedPort> ports = doPortsMatter ? example.ports() : List.of();
            PortSet allowed =
                    known.computeIfAbsent(
                            new Signature(holding, ports), _ -> rules.allowed(holding, example));
            if (!allowed.equals(usually)) {
                others.put(group, allowed);
            }
        }
        return new Verdicts(usually, others);
    }

    /**
     * Finds the rules that speak of somebody by the conditions that hold: of thousands, these are
     * few.
     */
    private final class RuleIndex {
        private final Side side;
        private final int[] own;
        private final List<PolicyRule> ofAnybody = new ArrayList<>();
        private final Map<Integer, List<PolicyRule>> byCondition = new HashMap<>();

        /**
         * @param own the numbers of the side's conditions
         */
        RuleIndex(Side side, int[] own) {
            this.side = side;
            this.own = own;
            side.rules()
                    .forEach(rule -> {
                        if (rule.rule().peers().isEmpty()) {
                            ofAnybody.add(rule.rule());
                        }
                        for (Peer peer : rule.rule().peers()) {
                            Integer condition = conditions.get(Condition.of(rule.home(), peer));
                            append(byCondition, condition, rule.rule());
                        }
                    });
        }

        /**
         * What the side says of somebody.
         *
         * @param holding the places among its own conditions of those that hold
         */
        PortSet allowed(List<Integer> holding, Remote example) {
            if (side.isOrdered()) {
                Set<PolicyRule> matching = Collections.newSetFromMap(new IdentityHashMap<>());
                matching.addAll(ofAnybody);
                holding.forEach(place -> matching.addAll(byCondition.get(own[place])));
                return side.allowed(example, (_, rule) -> matching.contains(rule));
            }
            List<PortSet> allowed = new ArrayList<>();
            ofAnybody.forEach(rule -> allowed.add(rule.ports(side.named(example))));
            holding.forEach(place ->
                    byCondition
                            .get(own[place])
                            .forEach(rule -> allowed.add(rule.ports(side.named(example)))));
            return PortSet.of(allowed);
        }
    }
}
