package weave.kernel.endpoint.program;

import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R9;

import weave.core.policy.AddressPrefix;
import weave.core.policy.PolicyTables;
import weave.kernel.endpoint.maps.Connection;
import weave.kernel.endpoint.maps.ConnectionKey;
import weave.kernel.endpoint.maps.PolicyLayouts;
import weave.kernel.endpoint.maps.PolicyLayouts.GroupKey;
import weave.kernel.endpoint.maps.PolicyLayouts.PortsKey;
import weave.kernel.endpoint.maps.PolicyLayouts.Scalar;
import weave.kernel.endpoint.maps.PolicyLayouts.State;
import weave.kernel.endpoint.maps.PolicyLayouts.Subject;
import weave.kernel.endpoint.maps.PolicyLayouts.SubjectKey;
import weave.kernel.endpoint.maps.Table;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Field;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.StackAllocator;

/** The stage that evaluates the compiled policies. Without policy it writes nothing. */
final class PolicyCheck {
    private PolicyCheck() {}

    /**
     * A connection as policies see it.
     *
     * @param ifindex the port of the container whose policies apply
     * @param opener as {@link Connection#OPENER}
     */
    record Query(
            Occasion occasion,
            Location ifindex,
            Location opener,
            Location peer,
            Location serverPort) {
        /** Why a connection is evaluated. */
        enum Occasion {
            /** The packet has no entry and gets none by this verdict. Names do not count. */
            UNTRACKED,

            NEW,

            /** The policies have changed for the connection in R9. */
            KNOWN,

            /**
             * Netfilter will not translate the connection in R9 any more: a frontend grants
             * nothing.
             */
            FINAL
        }

        /** The connection in R9, at the program's own port. */
        static Query ofEntry(Pipeline pipeline) {
            return new Query(
                    Occasion.KNOWN,
                    pipeline.key.get(ConnectionKey.IFINDEX),
                    Connection.OPENER.at(R9),
                    Connection.PEER.at(R9),
                    Connection.SERVER_PORT.at(R9));
        }
    }

    /** Continues if the connection is allowed. Keeps R7 to R9. */
    static void evaluate(Pipeline pipeline, Query query, Label denied) {
        if (!pipeline.hasPolicy) {
            return;
        }
        BpfAssembler asm = pipeline.asm;
        Label allowed = new Label("allowed");
        Label sideFound = new Label("side found");
        pipeline.jumpIf(query.opener(), EQUAL, Connection.OPENED_BY_HOST, allowed);
        findSubject(pipeline, query.ifindex(), denied);
        asm.load(R2, Subject.EGRESS.at(R0));
        pipeline.jumpIf(query.opener(), EQUAL, Connection.OPENED_BY_CONTAINER, sideFound);
        asm.load(R2, Subject.INGRESS.at(R0))
                .label(sideFound)
                .jumpIf(R2, EQUAL, PolicyTables.OPEN, allowed)
                .store(pipeline.side, R2);
        Label found = new Label("group found");
        if (query.occasion() == Query.Occasion.FINAL) {
            Label ordinary = new Label("no frontend");
            findFrontend(pipeline, query.peer(), ordinary);
            asm.jump(found).label(ordinary);
        }
        findGroup(pipeline, Table.GROUPS, query.peer(), denied);
        asm.label(found);
        boolean mayHaveName =
                switch (query.occasion()) {
                    case UNTRACKED -> false;
                    case NEW -> pipeline.isOutbound;
                    case KNOWN, FINAL -> true;
                };
        if (pipeline.hasDomains && mayHaveName) {
            Label byName = new Label("denied by address");
            requirePort(pipeline, query.serverPort(), byName);
            asm.jump(allowed).label(byName);
            DomainCheck.evaluate(pipeline, query, denied);
        } else {
            requirePort(pipeline, query.serverPort(), denied);
        }
        asm.label(allowed);
    }

    /** Continues if {@link Pipeline#side} allows the port for the group to which R0 points. */
    private static void requirePort(Pipeline pipeline, Location port, Label denied) {
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            new PortCheck(
                            pipeline,
                            pipeline.state.get(State.EPOCH),
                            pipeline.stack.allocate(PortsKey.LAYOUT))
                    .require(pipeline.side, Scalar.VALUE.at(R0), pipeline.protocol(), port, denied);
        }
    }

    /** R0 then points to the port's {@link Subject}. */
    static void findSubject(Pipeline pipeline, Location ifindex, Label unknown) {
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            Location key = pipeline.stack.allocate(SubjectKey.LAYOUT);
            pipeline.asm.store(pipeline.side, PolicyLayouts.UNKNOWN_SUBJECT);
            pipeline.copy(key.get(SubjectKey.EPOCH), pipeline.state.get(State.EPOCH));
            pipeline.copy(key.get(SubjectKey.IFINDEX), ifindex);
            pipeline.lookUp(Table.SUBJECTS, key, unknown);
        }
    }

    /** R0 then points to the {@link PolicyLayouts.Untranslated} of an address with frontends. */
    static void findFrontend(Pipeline pipeline, Location address, Label none) {
        findGroup(pipeline, Table.UNTRANSLATED, address, none);
    }

    /** R0 then points to the value of the longest prefix of an address. */
    static void findGroup(Pipeline pipeline, Table table, Location peer, Label missing) {
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            Location key = pipeline.stack.allocate(GroupKey.LAYOUT);
            fillGroupKey(pipeline, key, pipeline.state.get(State.EPOCH), peer);
            pipeline.lookUp(table, key, missing);
        }
    }

    static void fillGroupKey(ProgramWriter writer, Location key, Location epoch, Location address) {
        writer.asm.store(
                key.get(GroupKey.PREFIX_BITS), GroupKey.FIXED_BITS + AddressPrefix.LENGTH_MAX);
        writer.copy(key.get(GroupKey.EPOCH), epoch);
        writer.copy(key.get(GroupKey.ADDRESS), address);
    }

    /** Jumps if the container is isolated in this field of its {@link Subject}, or unknown. */
    static void jumpIfIsolated(Pipeline pipeline, Field side, Label isolated) {
        if (pipeline.hasPolicy) {
            findSubject(pipeline, pipeline.wire.get(ConnectionKey.IFINDEX), isolated);
            pipeline.copy(pipeline.side, side.at(R0));
            pipeline.jumpIf(pipeline.side, NOT_EQUAL, PolicyTables.OPEN, isolated);
        }
    }

    /** Denies the packet if the container is isolated in any of these {@link Subject} fields. */
    static void requireOpen(Pipeline pipeline, Field... sides) {
        for (Field side : sides) {
            jumpIfIsolated(pipeline, side, pipeline.deny);
        }
    }
}
