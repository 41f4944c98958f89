package weave.core.policy;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import weave.core.policy.PolicyTables.Row;
import weave.core.policy.PolicyTables.Sides;
import weave.core.policy.PolicyTables.Untranslated;

/**
 * Compiles policies into tables: sides, and {@link Groups} of addresses that they treat alike. A
 * side has one row for its usual verdict, and one for each group with a different verdict.
 */
public final class PolicyCompiler {
    private final Map<Side, Integer> sides = new LinkedHashMap<>();
    private final Map<PortSet, Integer> ports =
            new LinkedHashMap<>(Map.of(PortSet.ALL, PolicyTables.ALL_PORTS));
    private final List<Row> rows = new ArrayList<>();
    private final List<CompiledSide> compiled = new ArrayList<>();
    private final Map<AddressPrefix, Untranslated> untranslated = new HashMap<>();

    private final Map<Verdicts, Integer> extensions = new HashMap<>();

    private PolicyCompiler() {}

    private record CompiledSide(int number, Side side, Verdicts verdicts, Groups groups) {
        boolean isEgress() {
            return side.direction() == Direction.EGRESS;
        }

        PortSet allowed(int group, boolean isOwnNode) {
            return isOwnNode ? side.allowedAtOwnNode(groups.example(group)) : verdicts.of(group);
        }
    }

    /**
     * A side's verdict for each group.
     *
     * @param usual for all groups but the others
     */
    record Verdicts(PortSet usual, Map<Integer, PortSet> others) {
        PortSet of(int group) {
            return others.getOrDefault(group, usual);
        }
    }

    /**
     * Compiles policies for the containers of a host. A frontend decides only its own protocol and
     * port, and is allowed if any of its backends is; the chosen backend is evaluated when it is
     * known.
     *
     * @param here those containers
     */
    public static PolicyTables compile(
            Policies policies, Collection<Workload> here, Network network) {
        PolicyCompiler compiler = new PolicyCompiler();
        Map<Workload, Sides> containers = new HashMap<>();
        for (Workload workload : here) {
            containers.put(
                    workload,
                    new Sides(
                            compiler.number(policies.side(workload, Direction.INGRESS)),
                            compiler.number(policies.side(workload, Direction.EGRESS))));
        }
        Groups groups = new Groups(compiler.sides.keySet(), policies.namespaces(), network);
        compiler.sides.forEach((side, number) -> compiler.add(side, number, groups));
        Map<AddressPrefix, Integer> exceptions = compiler.addExceptions(network, groups);
        groups.byAddress().putAll(exceptions);
        DomainTables domains =
                policies.hasDomainNames()
                        ? DomainCompiler.compile(
                                compiler.sides, groups, network, compiler::extension)
                        : DomainTables.NONE;
        return new PolicyTables(
                containers,
                List.copyOf(compiler.sides.keySet()),
                groups.byAddress(),
                compiler.rows,
                List.copyOf(compiler.ports.keySet()),
                compiler.untranslated,
                domains);
    }

    /**
     * The same without nodes.
     *
     * @param workloads all that have addresses, the local ones too; the first one counts if several
     *     have the same address
     */
    public static PolicyTables compile(
            Policies policies,
            Collection<Workload> here,
            Collection<Workload> workloads,
            Collection<Service> services) {
        return compile(policies, here, new Network(workloads, List.of(), services, false));
    }

    /** The same without nodes and services. */
    public static PolicyTables compile(
            Policies policies, Collection<Workload> here, Collection<Workload> workloads) {
        return compile(policies, here, workloads, List.of());
    }

    private int number(Side side) {
        return side.isOpen()
                ? PolicyTables.OPEN
                : sides.computeIfAbsent(side, _ -> sides.size() + 1);
    }

    private void add(Side side, int number, Groups groups) {
        Verdicts verdicts = groups.verdicts(side);
        CompiledSide result = new CompiledSide(number, side, verdicts, groups);
        compiled.add(result);
        addRows(number, verdicts);
    }

    private void addRows(int side, Verdicts verdicts) {
        if (!verdicts.usual().isEmpty()) {
            rows.add(new Row(side, PolicyTables.OTHER_GROUPS, number(verdicts.usual())));
        }
        verdicts.others().forEach((group, allowed) -> addRow(side, verdicts, group, allowed));
    }

    /** Sides and classes that allow the same share their rows. */
    private int extension(Verdicts verdicts) {
        return extensions.computeIfAbsent(
                verdicts,
                _ -> {
                    int number = sides.size() + extensions.size() + 1;
                    addRows(number, verdicts);
                    return number;
                });
    }

    /**
     * Adds a group for each distinct combination of verdicts that exceptions get, so the number of
     * rows depends on the policies and not on the number of services.
     *
     * @return the addresses that leave their ordinary group, with the new one
     */
    private Map<AddressPrefix, Integer> addExceptions(Network network, Groups groups) {
        Map<AddressPrefix, Integer> moved = new HashMap<>();
        if (compiled.stream().noneMatch(CompiledSide::isEgress)) {
            return moved;
        }
        Map<EgressException, Integer> known = new HashMap<>();
        Map<List<PortSet>, Integer> added = new HashMap<>();
        for (AddressPrefix address : network.egressExceptions()) {
            EgressException exception = EgressException.of(address, network, groups);
            int group = known.computeIfAbsent(exception, one -> group(one, added, groups.count()));
            int ordinary =
                    known.computeIfAbsent(
                            exception.withoutFrontends(), one -> group(one, added, groups.count()));
            if (group != ordinary) {
                untranslated.put(
                        address, new Untranslated(ordinary, network.isFinalAtBridge(address)));
            }
            if (group != exception.group()) {
                moved.put(address, group);
            }
        }
        return moved;
    }

    /**
     * @param added the groups of earlier exceptions, by the verdicts of all sides
     * @param first the number of the first such group
     */
    private int group(EgressException exception, Map<List<PortSet>, Integer> added, int first) {
        List<PortSet> verdicts = new ArrayList<>(compiled.size());
        boolean isOrdinary = true;
        for (CompiledSide side : compiled) {
            PortSet ordinary = side.verdicts.of(exception.group());
            PortSet allowed = side.isEgress() ? exception.allowed(side::allowed) : ordinary;
            verdicts.add(allowed);
            isOrdinary &= allowed.equals(ordinary);
        }
        if (isOrdinary) {
            return exception.group();
        }
        int next = first + added.size();
        Integer earlier = added.putIfAbsent(verdicts, next);
        if (earlier != null) {
            return earlier;
        }
        for (int i = 0; i < compiled.size(); i++) {
            addRow(compiled.get(i).number, compiled.get(i).verdicts, next, verdicts.get(i));
        }
        return next;
    }

    private void addRow(int side, Verdicts verdicts, int group, PortSet allowed) {
        if (!allowed.equals(verdicts.usual())) {
            rows.add(new Row(side, group, number(allowed)));
        }
    }

    private int number(PortSet allowed) {
        return allowed.isEmpty()
                ? PolicyTables.NO_PORTS
                : ports.computeIfAbsent(allowed, _ -> ports.size() + 1);
    }
}
