package weave.tools.policy;

import java.util.Optional;
import weave.core.policy.PolicyTables;
import weave.core.policy.PortSet;
import weave.core.policy.Remote;
import weave.tools.policy.PolicyCase.Probe;

/** A slow reference implementation of the BPF programs' table lookups. */
final class PolicyLookup {
    private PolicyLookup() {}

    /** Whether a connection is allowed at one of its ends, which is a container. */
    static boolean isAllowed(PolicyTables tables, Probe probe, boolean isAtSource) {
        PolicyTables.Sides sides =
                tables.containers()
                        .get((isAtSource ? probe.from() : probe.to()).workload().orElseThrow());
        return allowed(
                        tables,
                        isAtSource ? sides.egress() : sides.ingress(),
                        isAtSource ? probe.destination() : probe.source())
                .contains(probe.protocol(), probe.port());
    }

    static PortSet allowed(PolicyTables tables, int side, Remote remote) {
        if (side == PolicyTables.OPEN) {
            return PortSet.ALL;
        }
        int group =
                tables.groups().entrySet().stream()
                        .filter(entry -> entry.getKey().contains(remote.address()))
                        .max((one, other) -> one.getKey().length() - other.getKey().length())
                        .orElseThrow()
                        .getValue();
        return row(tables, side, group)
                .or(() -> row(tables, side, PolicyTables.OTHER_GROUPS))
                .filter(ports -> ports != PolicyTables.NO_PORTS)
                .map(ports -> tables.ports().get(ports - 1))
                .orElse(PortSet.NONE);
    }

    private static Optional<Integer> row(PolicyTables tables, int side, int group) {
        return tables.rows().stream()
                .filter(row -> row.side() == side && row.group() == group)
                .map(PolicyTables.Row::ports)
                .findFirst();
    }
}
