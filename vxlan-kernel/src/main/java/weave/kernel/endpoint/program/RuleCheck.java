package weave.kernel.endpoint.program;

import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R7;
import static weave.linux.bpf.Register.R9;

import weave.core.policy.AddressPrefix;
import weave.kernel.endpoint.maps.Connection;
import weave.kernel.endpoint.maps.ConnectionKey;
import weave.kernel.endpoint.maps.PolicyLayouts.GroupKey;
import weave.kernel.endpoint.maps.RuleTable.Roles;
import weave.kernel.endpoint.maps.RuleTable.RuleState;
import weave.kernel.endpoint.maps.Table;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Field;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.StackAllocator;

/**
 * The stage that holds a connection on the bridge because a netfilter rule may apply to it: the
 * rule decides by address ({@code AddressRoles}), or no daemon watches the rules. It changes R7.
 */
final class RuleCheck {
    private RuleCheck() {}

    /** Holds a new connection if the lease has expired. */
    static void holdIfUnwatched(Pipeline pipeline) {
        Label watched = new Label("rules are watched");
        Label expired = new Label("rules are not watched");
        pipeline.jumpIfLeaseExpired(0, expired);
        pipeline.asm.jump(watched).label(expired);
        pipeline.setBits(pipeline.flags, Connection.HELD_ON_BRIDGE);
        pipeline.asm.label(watched);
    }

    /** Holds a new connection if a rule may apply to its ends. */
    static void holdIfAffected(Pipeline pipeline) {
        Label done = new Label("new connection checked");
        Location server = pipeline.isOutbound ? pipeline.peer : pipeline.destination();
        jumpUnlessAffected(pipeline, pipeline.source(), server, done);
        pipeline.setBits(pipeline.flags, Connection.HELD_ON_BRIDGE);
        pipeline.asm.label(done);
    }

    /** Holds the open connection in R9 likewise, whichever end has opened it. */
    static void holdOpenIfAffected(Pipeline pipeline) {
        Label reverse = new Label("check the other direction");
        Label affected = new Label("open connection is affected");
        Label done = new Label("open connection checked");
        Location own = pipeline.key.get(ConnectionKey.OWN_ADDRESS);
        Location other = pipeline.key.get(ConnectionKey.OTHER_ADDRESS);
        load(pipeline, RuleState.APPLIES_TO_OPEN).jumpIf(R1, EQUAL, 0, done);
        jumpUnlessAffected(pipeline, own, other, reverse);
        pipeline.asm.jump(affected).label(reverse);
        jumpUnlessAffected(pipeline, other, own, done);
        pipeline.asm.label(affected);
        pipeline.setBits(Connection.FLAGS.at(R9), Connection.HELD_ON_BRIDGE);
        pipeline.returnIfPossible();
        pipeline.asm.label(done);
    }

    /** Jumps if a rule may apply to the packet's connection to a service with this backend. */
    static void jumpIfServiceAffected(Pipeline pipeline, Location backend, Label affected) {
        Label frontend = new Label("check the frontend");
        Label done = new Label("service connection checked");
        loadClient(pipeline, pipeline.source(), done);
        requireRole(pipeline, backend, Roles.AS_SERVER, frontend);
        pipeline.asm.jump(affected).label(frontend);
        requireRole(pipeline, pipeline.destination(), Roles.AS_FRONTEND, done);
        pipeline.asm.jump(affected).label(done);
    }

    private static void jumpUnlessAffected(
            Pipeline pipeline, Location client, Location server, Label unaffected) {
        loadClient(pipeline, client, unaffected);
        requireRole(pipeline, server, Roles.AS_SERVER, unaffected);
    }

    /** R7 then holds the conditions that the client satisfies. */
    private static void loadClient(Pipeline pipeline, Location client, Label none) {
        findRoles(pipeline, client, none);
        pipeline.asm.load(R7, Roles.AS_CLIENT.at(R0)).jumpIf(R7, EQUAL, 0, none);
    }

    private static void requireRole(Pipeline pipeline, Location address, Field role, Label none) {
        findRoles(pipeline, address, none);
        pipeline.asm.load(R1, role.at(R0)).and(R1, R7).jumpIf(R1, EQUAL, 0, none);
    }

    private static void findRoles(Pipeline pipeline, Location address, Label none) {
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            Location key = pipeline.stack.allocate(GroupKey.LAYOUT);
            load(pipeline, RuleState.EPOCH)
                    .jumpIf(R1, EQUAL, 0, none)
                    .store(key.get(GroupKey.EPOCH), R1)
                    .store(
                            key.get(GroupKey.PREFIX_BITS),
                            GroupKey.FIXED_BITS + AddressPrefix.LENGTH_MAX);
            pipeline.copy(key.get(GroupKey.ADDRESS), address);
            pipeline.lookUp(Table.RULE_ROLES, key, none);
        }
    }

    /** Loads a field of {@link RuleState} into R1. */
    private static BpfAssembler load(Pipeline pipeline, Field field) {
        return pipeline.asm
                .loadMapValue(R1, pipeline.maps.of(Table.RULE_STATE), 0)
                .load(R1, field.at(R1));
    }
}
