package weave.core.policy;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Policies as tables: who is allowed what is found in a few steps, however many policies there are.
 *
 * <pre>
 *   a container here ──▶ its sides         the other end's address ──longest prefix──▶ group
 *                            └──────── (side, group) ──▶ ports
 * </pre>
 *
 * @param containers the sides of the containers here
 * @param sides by their numbers, from 1 on
 * @param groups of addresses that all sides treat alike; every address is in one
 * @param rows the ports that are allowed; where a group has no row, that of {@link #OTHER_GROUPS}
 *     counts, and without that nothing is
 * @param ports by their numbers, from 1 on, which is all
 * @param untranslated the addresses whose group depends on the backends of their frontends
 * @param domains what domain names allow in addition
 */
public record PolicyTables(
        Map<Workload, Sides> containers,
        List<Side> sides,
        Map<AddressPrefix, Integer> groups,
        List<Row> rows,
        List<PortSet> ports,
        Map<AddressPrefix, Untranslated> untranslated,
        DomainTables domains) {
    /** Nothing is in force, and nobody known. */
    public static final PolicyTables NONE =
            new PolicyTables(Map.of(), List.of(), Map.of(), List.of(), List.of(PortSet.ALL));

    /** The number of a side on which no policy says anything. */
    public static final int OPEN = 0;

    /** The number of a side that has no rows, so that nothing is allowed. */
    public static final int CLOSED = Integer.MAX_VALUE;

    /** Stands for all groups of which a side has no row. */
    public static final int OTHER_GROUPS = -1;

    /** The number of {@link PortSet#NONE}, for a group that is an exception. */
    public static final int NO_PORTS = 0;

    /** The number of {@link PortSet#ALL}. */
    public static final int ALL_PORTS = 1;

    /** The numbers of a container's sides, {@link #OPEN} where everything is allowed. */
    public record Sides(int ingress, int egress) {
        public static final Sides BOTH_OPEN = new Sides(OPEN, OPEN);
    }

    /** Without frontends. */
    public PolicyTables(
            Map<Workload, Sides> containers,
            List<Side> sides,
            Map<AddressPrefix, Integer> groups,
            List<Row> rows,
            List<PortSet> ports) {
        this(containers, sides, groups, rows, ports, Map.of(), DomainTables.NONE);
    }

    /**
     * What applies to a packet that still has a frontend's address after DNAT.
     *
     * @param group of the address without its frontends
     * @param isFinalAtBridge see {@link Network#isFinalAtBridge}
     */
    public record Untranslated(int group, boolean isFinalAtBridge) {}

    /** To which ports connections pass. */
    public record Row(int side, int group, int ports) {}

    /**
     * The same containers, isolated as they are, and nothing allowed: what is left to do if these
     * tables are larger than a kernel takes.
     */
    public PolicyTables closed() {
        return new PolicyTables(
                containers,
                sides,
                Map.of(AddressPrefix.IPV4, 0, AddressPrefix.IPV6, 0),
                List.of(),
                List.of(PortSet.ALL),
                Map.of(),
                new DomainTables(domains.isNeeded(), Map.of(), List.of(), Set.of()));
    }
}
