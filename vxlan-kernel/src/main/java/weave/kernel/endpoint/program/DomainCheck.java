package weave.kernel.endpoint.program;

import static weave.linux.bpf.Condition.ANY_BIT_OF;
import static weave.linux.bpf.Condition.LESS_OR_EQUAL;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R3;
import static weave.linux.bpf.Register.R9;

import weave.kernel.endpoint.maps.Connection;
import weave.kernel.endpoint.maps.DomainLayouts;
import weave.kernel.endpoint.maps.DomainLayouts.Learned;
import weave.kernel.endpoint.maps.DomainLayouts.PatternMatch;
import weave.kernel.endpoint.maps.DomainLayouts.RingEntry;
import weave.kernel.endpoint.maps.DomainLayouts.RingKey;
import weave.kernel.endpoint.maps.PolicyLayouts.RowKey;
import weave.kernel.endpoint.maps.PolicyLayouts.Scalar;
import weave.kernel.endpoint.maps.PolicyLayouts.State;
import weave.kernel.endpoint.maps.Table;
import weave.kernel.endpoint.maps.Translation;
import weave.kernel.endpoint.program.PolicyCheck.Query;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Field;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.StackAllocator;

/**
 * The part of the policy stage that evaluates a denied connection again, for each name under which
 * the container has resolved the address.
 *
 * <p>A connection must outlive its address, which may be evicted long before the policies change.
 * So its entry records the address and the pattern that allowed it, in the {@link Translation} that
 * it does not otherwise use.
 */
final class DomainCheck {
    private static final Field PINNED_ADDRESS = Translation.OTHER_ADDRESS;
    private static final Field PINNED_PATTERN = Translation.PORTS;

    private final Pipeline pipeline;
    private final BpfAssembler asm;
    private final Query query;
    private final Location key;
    private final Location pattern;
    private final Location extension;

    private DomainCheck(Pipeline pipeline, Query query) {
        this.pipeline = pipeline;
        this.asm = pipeline.asm;
        this.query = query;
        this.key = pipeline.stack.allocate(RingKey.LAYOUT);
        this.pattern = pipeline.stack.allocate(Integer.BYTES);
        this.extension = pipeline.stack.allocate(Integer.BYTES);
    }

    /** Continues if a name allows what {@link Pipeline#side} has denied. Keeps R7 to R9. */
    static void evaluate(Pipeline pipeline, Query query, Label denied) {
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            new DomainCheck(pipeline, query).evaluate(denied);
        }
    }

    private void evaluate(Label denied) {
        Label learnable = new Label("a name may allow the address");
        Label allowed = new Label("a name allows the connection");
        pipeline.jumpIf(query.opener(), NOT_EQUAL, Connection.OPENED_BY_CONTAINER, denied);
        if (query.occasion() == Query.Occasion.NEW) {
            // A service's frontend is not opened by the names of its backends.
            pipeline.jumpIfDifferent(query.peer(), pipeline.destination(), denied);
        }
        requireNames(pipeline, denied);
        PolicyCheck.findGroup(pipeline, Table.DNS_EXCLUDED, query.peer(), learnable);
        asm.jump(denied).label(learnable);
        pipeline.copy(key.get(RingKey.ADDRESS), query.peer());
        pipeline.copy(key.get(RingKey.IFINDEX), query.ifindex());
        asm.store(key.get(RingKey.PORT), 0);
        // Unrolled: in a loop, the verifier of Linux 6.18 follows each round about 50 times.
        for (int way = 0; way < Learned.WAYS; way++) {
            Label next = new Label("next name");
            asm.store(key.get(RingKey.NUMBER), way);
            findLearnedClass(next);
            requireGrant(next);
            asm.jump(allowed).label(next);
        }
        if (query.occasion() == Query.Occasion.NEW) {
            asm.jump(denied);
        } else {
            findPinnedClass(denied);
            requireGrant(denied);
        }
        asm.label(allowed);
        if (query.occasion() == Query.Occasion.NEW) {
            pin(pipeline.flags, pipeline.target);
        } else if (query.occasion() == Query.Occasion.KNOWN) {
            pin(Connection.FLAGS.at(R9), Connection.TRANSLATION.at(R9));
        }
    }

    /** Continues if the class in R3 allows the connection's port. */
    private void requireGrant(Label none) {
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            findGrant(
                    pipeline, pipeline.stack.allocate(RowKey.LAYOUT), epoch(), pipeline.side, none);
        }
        pipeline.copy(extension, Scalar.VALUE.at(R0));
        PolicyCheck.findGroup(pipeline, Table.GROUPS, query.peer(), none);
        PolicyCheck.requirePort(pipeline, extension, query.serverPort(), none);
    }

    private Location epoch() {
        return pipeline.state.get(State.EPOCH);
    }

    /** Continues if {@link Pipeline#side} has rules with domain names. */
    static void requireNames(Pipeline pipeline, Label none) {
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            Location row = pipeline.stack.allocate(RowKey.LAYOUT);
            pipeline.copy(row.get(RowKey.EPOCH), pipeline.state.get(State.EPOCH));
            pipeline.copy(row.get(RowKey.SIDE), pipeline.side);
            pipeline.asm.store(row.get(RowKey.GROUP), DomainLayouts.HAS_NAMES);
            pipeline.lookUp(Table.ROWS, row, none);
        }
    }

    /** R3 is then the class. */
    private void findPinnedClass(Label none) {
        Location pin = Connection.TRANSLATION.at(R9);
        jumpIfInUse(Connection.FLAGS.at(R9), none);
        pipeline.jumpIfDifferent(pin.get(PINNED_ADDRESS), query.peer(), none);
        pipeline.copy(pattern, pin.get(PINNED_PATTERN));
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            Location row = pipeline.stack.allocate(RowKey.LAYOUT);
            pipeline.copy(row.get(RowKey.EPOCH), epoch());
            pipeline.copy(row.get(RowKey.GROUP), pattern);
            asm.store(row.get(RowKey.SIDE), DomainLayouts.PATTERNS);
            pipeline.lookUp(Table.ROWS, row, none);
        }
        asm.load(R3, Scalar.VALUE.at(R0));
    }

    /** R3 is then the class. The name is matched again, as the patterns may have changed. */
    private void findLearnedClass(Label none) {
        pipeline.lookUp(Table.DNS_LEARNED, key, none);
        if (query.occasion() != Query.Occasion.KNOWN) {
            asm.load(R1, RingEntry.EXPIRES.at(R0))
                    .load(R2, pipeline.now)
                    .jumpIf32(R1, LESS_OR_EQUAL, R2, none);
        }
        findPattern(pipeline, Learned.NAME.at(R0), epoch(), none);
        pipeline.copy(pattern, PatternMatch.ID.at(R0));
        asm.load(R3, PatternMatch.CLASS.at(R0));
    }

    /**
     * R0 then points to the {@link PatternMatch} of a name. A name leaves no room for the epoch.
     */
    static void findPattern(ProgramWriter writer, Location name, Location epoch, Label none) {
        Label odd = new Label("odd epoch");
        Label found = new Label("pattern found");
        writer.jumpIf(epoch, ANY_BIT_OF, 1, odd);
        writer.lookUp(Table.DNS_EVEN, name, none);
        writer.asm.jump(found).label(odd);
        writer.lookUp(Table.DNS_ODD, name, none);
        writer.asm.label(found);
        writer.jumpIfDifferent(PatternMatch.EPOCH.at(R0), epoch, none);
    }

    /** R3 is a class before. R0 then points to the side of the ports that it allows in addition. */
    static void findGrant(
            ProgramWriter writer, Location row, Location epoch, Location side, Label none) {
        writer.asm.mov(R1, DomainLayouts.FIRST_CLASS).sub(R1, R3).store(row.get(RowKey.GROUP), R1);
        writer.copy(row.get(RowKey.EPOCH), epoch);
        writer.copy(row.get(RowKey.SIDE), side);
        writer.lookUp(Table.ROWS, row, none);
    }

    private void pin(Location flags, Location translation) {
        Label done = new Label("pattern pinned");
        jumpIfInUse(flags, done);
        pipeline.copy(translation.get(PINNED_ADDRESS), query.peer());
        pipeline.copy(translation.get(PINNED_PATTERN), pattern);
        asm.label(done);
    }

    private void jumpIfInUse(Location flags, Label inUse) {
        pipeline.jumpIfSet(flags, Connection.TRANSLATED | Connection.RESERVED, inUse);
    }
}
