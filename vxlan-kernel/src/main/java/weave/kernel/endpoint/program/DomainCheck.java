package weave.kernel.endpoint.program;

import static weave.linux.bpf.BpfHelpers.BPF_FUNC_loop;
import static weave.linux.bpf.Condition.ANY_BIT_OF;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.GREATER;
import static weave.linux.bpf.Condition.GREATER_OR_EQUAL;
import static weave.linux.bpf.Condition.LESS;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R3;
import static weave.linux.bpf.Register.R4;
import static weave.linux.bpf.Register.R7;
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
import weave.kernel.endpoint.maps.Scratch;
import weave.kernel.endpoint.maps.Scratch.Search;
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

    /** The steps of the search: the learned names, those on standby, and the pinned pattern. */
    private static final int PINNED_STEP = 2 * Learned.WAYS;

    /** A search that takes this many steps has found nothing. */
    private static final int STEPS = PINNED_STEP + 2;

    private final Pipeline pipeline;
    private final BpfAssembler asm;
    private final Query query;

    /** Holds the pointer to the {@link Scratch}. */
    private final Location scratch;

    private DomainCheck(Pipeline pipeline, Query query) {
        this.pipeline = pipeline;
        this.asm = pipeline.asm;
        this.query = query;
        this.scratch = pipeline.stack.allocate(Long.BYTES);
    }

    /** Continues if a name allows what {@link Pipeline#side} has denied. Keeps R7 to R9. */
    static void evaluate(Pipeline pipeline, Query query, Label denied) {
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            new DomainCheck(pipeline, query).evaluate(denied);
        }
    }

    private void evaluate(Label denied) {
        Label learnable = new Label("a name may allow the address");
        pipeline.jumpIf(query.opener(), NOT_EQUAL, Connection.OPENED_BY_CONTAINER, denied);
        if (query.occasion() == Query.Occasion.NEW) {
            // A service's frontend is not opened by the names of its backends.
            pipeline.jumpIfDifferent(query.peer(), pipeline.destination(), denied);
        }
        requireNames(denied);
        PolicyCheck.findGroup(pipeline, Table.DNS_EXCLUDED, query.peer(), learnable);
        asm.jump(denied).label(learnable);
        describeConnection(denied);
        asm.mov(R1, STEPS)
                .loadFunction(R2, pipeline.nameSearch)
                .address(R3, scratch)
                .mov(R4, 0)
                .call(BPF_FUNC_loop)
                .jumpIf32(R0, GREATER, PINNED_STEP + 1, denied);
        if (query.occasion() == Query.Occasion.NEW) {
            pin(pipeline.flags, pipeline.target);
        } else if (query.occasion() == Query.Occasion.KNOWN) {
            pin(Connection.FLAGS.at(R9), Connection.TRANSLATION.at(R9));
        }
    }

    private void requireNames(Label none) {
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            Location row = pipeline.stack.allocate(RowKey.LAYOUT);
            pipeline.copy(row.get(RowKey.EPOCH), pipeline.state.get(State.EPOCH));
            pipeline.copy(row.get(RowKey.SIDE), pipeline.side);
            asm.store(row.get(RowKey.GROUP), DomainLayouts.HAS_NAMES);
            pipeline.lookUp(Table.ROWS, row, none);
        }
    }

    /** Fills the input of the search. An open connection outlives the expiry of its address. */
    private void describeConnection(Label failed) {
        Label described = new Label("connection described");
        Location key = Scratch.KEY.at(R3);
        Location search = Scratch.SEARCH.at(R3);
        asm.store(scratch, 0);
        pipeline.lookUp(Table.DNS_SCRATCH, scratch, failed);
        asm.store(scratch, R0);
        PolicyCheck.findGroup(pipeline, Table.GROUPS, query.peer(), failed);
        asm.load(R3, scratch).store(key.get(RingKey.PORT), 0).store(search.get(Search.PINNED), 0);
        pipeline.copy(search.get(Search.GROUP), Scalar.VALUE.at(R0));
        pipeline.copy(search.get(Search.PROTOCOL), pipeline.protocol());
        pipeline.copy(search.get(Search.PORT), query.serverPort());
        pipeline.copy(key.get(RingKey.ADDRESS), query.peer());
        pipeline.copy(key.get(RingKey.IFINDEX), query.ifindex());
        pipeline.copy(Scratch.EPOCH.at(R3), pipeline.state.get(State.EPOCH));
        pipeline.copy(Scratch.SIDE.at(R3), pipeline.side);
        if (query.occasion() == Query.Occasion.KNOWN) {
            asm.store(search.get(Search.EXPIRES_MIN), 0);
        } else {
            asm.load(R1, pipeline.now).add32(R1, 1).store(search.get(Search.EXPIRES_MIN), R1);
        }
        if (query.occasion() != Query.Occasion.NEW) {
            Location pin = Connection.TRANSLATION.at(R9);
            jumpIfInUse(Connection.FLAGS.at(R9), described);
            pipeline.jumpIfDifferent(pin.get(PINNED_ADDRESS), query.peer(), described);
            pipeline.copy(search.get(Search.PINNED), pin.get(PINNED_PATTERN));
        }
        asm.label(described);
    }

    /**
     * Writes the callback of {@code bpf_loop} that tries one name, and stops the loop if that
     * allows the connection. The verifier would follow an inline loop once for each name.
     */
    static void writeSearch(Pipeline pipeline) {
        Label matched = new Label("class is in R3");
        Label pinned = new Label("try the pinned pattern");
        Label next = new Label("next name");
        BpfAssembler asm = pipeline.asm;
        Location search = Scratch.of(Scratch.SEARCH);
        Location epoch = Scratch.of(Scratch.EPOCH);
        Location row = Scratch.of(Scratch.ROW_KEY);
        asm.label(pipeline.nameSearch).load64(R7, R2, 0);
        asm.jumpIf32(R1, GREATER_OR_EQUAL, PINNED_STEP, pinned);
        findName(pipeline, next);
        // The name is matched again, as the patterns may have changed.
        findPattern(pipeline, Learned.NAME.at(R0), epoch, next);
        pipeline.copy(search.get(Search.PATTERN), PatternMatch.ID.at(R0));
        asm.load(R3, PatternMatch.CLASS.at(R0)).jump(matched).label(pinned);
        pipeline.jumpIf(search.get(Search.PINNED), EQUAL, 0, next);
        asm.store(search.get(Search.PATTERN), R1).store(row.get(RowKey.GROUP), R1);
        asm.store(row.get(RowKey.SIDE), DomainLayouts.PATTERNS);
        pipeline.copy(row.get(RowKey.EPOCH), epoch);
        pipeline.lookUp(Table.ROWS, row, next);
        asm.load(R3, Scalar.VALUE.at(R0)).label(matched);
        findGrant(pipeline, next);
        pipeline.copy(search.get(Search.EXTENSION), Scalar.VALUE.at(R0));
        new PortCheck(pipeline, epoch, row)
                .require(
                        search.get(Search.EXTENSION),
                        search.get(Search.GROUP),
                        search.get(Search.PROTOCOL),
                        search.get(Search.PORT),
                        next);
        asm.mov(R0, 1).exit().label(next).mov(R0, 0).exit();
    }

    /** R1 is the step; R0 then points to its {@link Learned}. */
    private static void findName(ProgramWriter writer, Label none) {
        Label standby = new Label("name on standby");
        Label found = new Label("name found");
        Location key = Scratch.of(Scratch.KEY);
        writer.asm.mov(R2, R1).and(R2, Learned.WAYS - 1).store(key.get(RingKey.NUMBER), R2);
        writer.asm.jumpIf32(R1, GREATER_OR_EQUAL, Learned.WAYS, standby);
        writer.lookUp(Table.DNS_LEARNED, key, none);
        writer.asm.jump(found).label(standby);
        writer.lookUp(Table.DNS_STANDBY, key, none);
        writer.asm.label(found).load(R1, RingEntry.EXPIRES.at(R0));
        writer.asm.load(R2, Scratch.of(Scratch.SEARCH).get(Search.EXPIRES_MIN));
        writer.asm.jumpIf32(R1, LESS, R2, none);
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
    static void findGrant(ProgramWriter writer, Label none) {
        Location row = Scratch.of(Scratch.ROW_KEY);
        writer.asm.mov(R1, DomainLayouts.FIRST_CLASS).sub(R1, R3).store(row.get(RowKey.GROUP), R1);
        writer.copy(row.get(RowKey.EPOCH), Scratch.of(Scratch.EPOCH));
        writer.copy(row.get(RowKey.SIDE), Scratch.of(Scratch.SIDE));
        writer.lookUp(Table.ROWS, row, none);
    }

    private void pin(Location flags, Location translation) {
        Label done = new Label("pattern pinned");
        jumpIfInUse(flags, done);
        pipeline.copy(translation.get(PINNED_ADDRESS), query.peer());
        asm.load(R3, scratch);
        pipeline.copy(translation.get(PINNED_PATTERN), Scratch.SEARCH.at(R3).get(Search.PATTERN));
        asm.label(done);
    }

    private void jumpIfInUse(Location flags, Label inUse) {
        pipeline.jumpIfSet(flags, Connection.TRANSLATED | Connection.RESERVED, inUse);
    }
}
