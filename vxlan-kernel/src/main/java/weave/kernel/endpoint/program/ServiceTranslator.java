package weave.kernel.endpoint.program;

import static weave.linux.bpf.BpfHelpers.BPF_FUNC_get_prandom_u32;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R3;
import static weave.linux.bpf.Register.R7;
import static weave.linux.bpf.Register.R8;
import static weave.linux.bpf.Register.R9;

import weave.core.policy.AddressPrefix;
import weave.kernel.endpoint.maps.Clock;
import weave.kernel.endpoint.maps.Connection;
import weave.kernel.endpoint.maps.ConnectionKey;
import weave.kernel.endpoint.maps.MacTable;
import weave.kernel.endpoint.maps.ServiceTable.BackendKey;
import weave.kernel.endpoint.maps.ServiceTable.Choices;
import weave.kernel.endpoint.maps.ServiceTable.FrontendKey;
import weave.kernel.endpoint.maps.ServiceTable.MemberKey;
import weave.kernel.endpoint.maps.SourceTable.OwnerKey;
import weave.kernel.endpoint.maps.Table;
import weave.kernel.endpoint.maps.Translation;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.StackAllocator;

/**
 * The stage that chooses a service's backend for a container's new connection. A translated
 * connection has two entries: the connection itself, keyed by the backend as replies have it, and
 * an alias, keyed by the service as the container's packets have it. Each holds the {@link
 * Translation} into the other.
 */
final class ServiceTranslator {
    /**
     * UDP flows keep their backends for this long after the lease: a restart must not move them.
     */
    static final int FLOW_GRACE_SECONDS = 60;

    private ServiceTranslator() {}

    /** Continues with the pipeline translated as the packet's alias says. Changes R7 to R9. */
    static void followAlias(Pipeline pipeline, Label none) {
        BpfAssembler asm = pipeline.asm;
        Label valid = new Label("alias valid");
        Label udp = new Label("UDP alias");
        Label removed = new Label("backend removed during the handshake");
        pipeline.jumpUnlessTcpOrUdp(none);
        findAlias(pipeline, none);
        pipeline.jumpIf(pipeline.protocol(), EQUAL, PacketParser.UDP, udp);
        pipeline.jumpIf(pipeline.opens, EQUAL, 0, valid);
        pipeline.jumpIfDifferent(Connection.SEQUENCE.at(R9), pipeline.sequence, none);
        // A retransmitted SYN keeps its backend, too, while that is listed.
        requireListed(pipeline, removed);
        asm.jump(valid).label(removed);
        abandon(pipeline, none);
        asm.label(udp);
        requireListed(pipeline, none);
        asm.label(valid);
        refreshMac(pipeline);
        pipeline.copy(pipeline.target, Connection.TRANSLATION.at(R9));
        apply(pipeline);
    }

    /**
     * Expires the alias in R9 and its connection, so that a late SYN-ACK of that backend cannot
     * pass for the next one's. Always jumps.
     */
    private static void abandon(Pipeline pipeline, Label done) {
        Location target = Connection.TRANSLATION.at(R9);
        pipeline.asm.store(Connection.EXPIRES.at(R9), 0);
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            Location key = pipeline.stack.allocate(ConnectionKey.LAYOUT);
            pipeline.copy(key, pipeline.wire);
            pipeline.copy(
                    key.get(ConnectionKey.OTHER_ADDRESS), target.get(Translation.OTHER_ADDRESS));
            pipeline.copy(key.get(ConnectionKey.PORTS), target.get(Translation.PORTS));
            pipeline.findLive(key, done);
        }
        jumpUnlessOwnEntry(pipeline, done);
        pipeline.asm.store(Connection.EXPIRES.at(R9), 0).jump(done);
    }

    /** R9 then points to the live alias of {@link Pipeline#wire}. */
    static void findAlias(Pipeline pipeline, Label none) {
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            pipeline.findLive(aliasKey(pipeline), none);
        }
    }

    private static Location aliasKey(Pipeline pipeline) {
        Location key = pipeline.stack.allocate(ConnectionKey.LAYOUT);
        pipeline.copy(key, pipeline.wire);
        pipeline.asm.store(key.get(ConnectionKey.KIND), ConnectionKey.ALIAS);
        return key;
    }

    /**
     * Tests whether the alias in R9 still names an endpoint that serves its service. An alias that
     * only changes the source port has no service.
     */
    private static void requireListed(Pipeline pipeline, Label removed) {
        Location translation = Connection.TRANSLATION.at(R9);
        Location backend = translation.get(Translation.OTHER_ADDRESS);
        Label ofService = new Label("alias of a service");
        Label listed = new Label("backend listed");
        pipeline.jumpIfDifferent(backend, pipeline.destination(), ofService);
        pipeline.asm.jump(listed).label(ofService);
        pipeline.jumpIfLeaseExpired(Clock.ticks(FLOW_GRACE_SECONDS), removed);
        findFrontend(pipeline, removed);
        pipeline.asm.load(R3, translation.get(Translation.OTHER_PORT));
        findMember(pipeline, backend, removed);
        pipeline.asm.label(listed);
    }

    /** R7 is then the id of the destination's backend list, and R8 the number of choices. */
    private static void findFrontend(Pipeline pipeline, Label none) {
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            Location key = pipeline.stack.allocate(FrontendKey.LAYOUT);
            pipeline.copy(key.get(FrontendKey.ADDRESS), pipeline.destination());
            pipeline.copy(key.get(FrontendKey.PORT), pipeline.destinationPort());
            pipeline.asm.load(R1, pipeline.protocol()).store(key.get(FrontendKey.PROTOCOL), R1);
            pipeline.lookUp(Table.FRONTENDS, key, none);
            pipeline.asm.load(R7, Choices.LIST.at(R0)).load(R8, Choices.COUNT.at(R0));
        }
    }

    /** Looks up an address with the port in R3 in the list in R7. */
    private static void findMember(Pipeline pipeline, Location address, Label absent) {
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            Location key = pipeline.stack.allocate(MemberKey.LAYOUT);
            pipeline.asm.store(key.get(MemberKey.LIST), R7).store(key.get(MemberKey.PORT), R3);
            pipeline.copy(key.get(MemberKey.ADDRESS), address);
            pipeline.lookUp(Table.MEMBERS, key, absent);
        }
    }

    /** Looks up the index in R0 in the list in R7. */
    static void findBackend(Pipeline pipeline, Label absent) {
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            Location key = pipeline.stack.allocate(BackendKey.LAYOUT);
            pipeline.asm.store(key.get(BackendKey.LIST), R7).store(key.get(BackendKey.INDEX), R0);
            pipeline.lookUp(Table.BACKENDS, key, absent);
        }
    }

    /** Makes the pipeline's key, peer and server port those of its target. */
    private static void apply(Pipeline pipeline) {
        Location address = pipeline.target.get(Translation.OTHER_ADDRESS);
        pipeline.copy(pipeline.key.get(ConnectionKey.OTHER_ADDRESS), address);
        pipeline.copy(
                pipeline.key.get(ConnectionKey.PORTS), pipeline.target.get(Translation.PORTS));
        pipeline.copy(pipeline.peer, address);
        pipeline.copy(pipeline.serverPort, pipeline.target.get(Translation.OTHER_PORT));
        pipeline.setBits(pipeline.flags, Connection.TRANSLATED);
    }

    /**
     * Translates a new connection to a frontend, or else keeps it on the bridge for kube-proxy.
     * Otherwise a container could send it to another node's kube-proxy, past the second evaluation.
     * Continues unless it has translated the connection.
     */
    static void chooseBackend(Pipeline pipeline, Label translated) {
        BpfAssembler asm = pipeline.asm;
        Label affected = new Label("a rule applies to the service");
        Label toKubeProxy = new Label("left to kube-proxy");
        Label starts = new Label("start of a connection");
        Label notBackend = new Label("client is no backend");
        Label done = new Label("not translated");
        findFrontend(pipeline, done);
        pipeline.setBits(pipeline.flags, Connection.BRIDGED);
        pipeline.jumpIf(pipeline.protocol(), EQUAL, PacketParser.UDP, starts);
        pipeline.jumpIf(pipeline.opens, EQUAL, 0, done);
        asm.label(starts).jumpIf(R8, EQUAL, 0, toKubeProxy);
        pipeline.jumpIfSet(pipeline.flags, Connection.HELD, toKubeProxy);
        pipeline.jumpIfLeaseExpired(0, toKubeProxy);
        asm.mov(R3, 0);
        findMember(pipeline, pipeline.source(), notBackend);
        asm.jump(toKubeProxy).label(notBackend).call(BPF_FUNC_get_prandom_u32).mod32(R0, R8);
        findBackend(pipeline, toKubeProxy);
        asm.mov(R9, R0).mov(R8, R7);
        RuleCheck.jumpIfServiceAffected(pipeline, Translation.OTHER_ADDRESS.at(R9), affected);
        pipeline.copy(pipeline.target, Translation.LAYOUT.at(R9));
        pipeline.copy(pipeline.target.get(Translation.OWN_PORT), pipeline.sourcePort());
        asm.load(R1, pipeline.flags).and(R1, ~Connection.BRIDGED).store(pipeline.flags, R1);
        apply(pipeline);
        asm.jump(translated).label(affected).mov(R7, R8).label(toKubeProxy);
        SourcePorts.checkBackends(pipeline);
        asm.label(done);
    }

    /** Undoes {@link #apply} for a new connection, which then crosses the bridge. */
    static void leaveToKubeProxy(Pipeline pipeline) {
        Label done = new Label("no alias remains");
        pipeline.copy(pipeline.key, pipeline.wire);
        pipeline.copy(pipeline.peer, pipeline.destination());
        pipeline.copy(pipeline.serverPort, pipeline.destinationPort());
        pipeline.clear(pipeline.target);
        pipeline.asm.store(pipeline.flags, Connection.BRIDGED);
        findAlias(pipeline, done);
        pipeline.asm.store(Connection.EXPIRES.at(R9), 0).label(done);
    }

    /**
     * Ends the translation of the packet's flow to a service, so that kube-proxy gets this packet
     * and the following ones. Changes R9.
     */
    static void handToKubeProxy(Pipeline pipeline) {
        Label ofService = new Label("flow has a backend");
        Label done = new Label("flow handed over");
        pipeline.setBits(pipeline.flags, Connection.HELD_ON_BRIDGE);
        findAlias(pipeline, done);
        pipeline.jumpIfDifferent(
                Connection.TRANSLATION.at(R9).get(Translation.OTHER_ADDRESS),
                pipeline.destination(),
                ofService);
        pipeline.asm.jump(done).label(ofService);
        abandon(pipeline, done);
        pipeline.asm.label(done);
    }

    /** Tests whether the entry in R9 translates back to the packet's own addresses. */
    static void jumpUnlessOwnEntry(Pipeline pipeline, Label foreign) {
        pipeline.jumpIfClear(Connection.FLAGS.at(R9), Connection.TRANSLATED, foreign);
        ConnectionState.jumpUnlessItNames(pipeline, R9, pipeline.wire, foreign);
    }

    static void translateToWire(Pipeline pipeline, Location translation) {
        pipeline.copy(translation.get(Translation.OTHER_ADDRESS), pipeline.destination());
        pipeline.copy(translation.get(Translation.PORTS), pipeline.wire.get(ConnectionKey.PORTS));
    }

    /**
     * Stores the alias of a translated connection, and turns the draft's translation around. An
     * earlier untranslated connection with the same ports would hide the alias, so it expires.
     */
    static void storeAlias(Pipeline pipeline, Location draft, Label noRoom) {
        Label done = new Label("alias stored");
        pipeline.jumpIfClear(pipeline.flags, Connection.TRANSLATED, done);
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            ConnectionAllocator.store(pipeline, aliasKey(pipeline), draft, noRoom);
        }
        translateToWire(pipeline, draft.get(Connection.TRANSLATION));
        pipeline.lookUp(Table.CONNECTIONS, pipeline.wire, done);
        pipeline.jumpIfSet(
                Connection.FLAGS.at(R0), Connection.TRANSLATED | Connection.RESERVED, done);
        pipeline.asm.store(Connection.EXPIRES.at(R0), 0).label(done);
    }

    /**
     * Undoes the translation of a connection that got no entry, and expires its alias.
     *
     * @param required where to go if only the source port changes, which netfilter would not do
     */
    static void withdraw(Pipeline pipeline, Label required) {
        Label expired = new Label("no alias left");
        Label ofService = new Label("kube-proxy can translate it");
        Label done = new Label("translation withdrawn");
        pipeline.jumpIfClear(pipeline.flags, Connection.TRANSLATED, done);
        findAlias(pipeline, expired);
        pipeline.asm.store(Connection.EXPIRES.at(R9), 0).label(expired);
        pipeline.jumpIfDifferent(pipeline.peer, pipeline.destination(), ofService);
        pipeline.asm.jump(required).label(ofService).store(pipeline.flags, 0).label(done);
    }

    /** Gives the alias of the connection in R9 the same state and expiry, if it has one. */
    static void refreshAlias(Pipeline pipeline) {
        Label done = new Label("alias refreshed");
        Location back = Connection.TRANSLATION.at(R9);
        pipeline.jumpIfClear(Connection.FLAGS.at(R9), Connection.TRANSLATED, done);
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            Location key = aliasKey(pipeline);
            pipeline.copy(
                    key.get(ConnectionKey.OTHER_ADDRESS), back.get(Translation.OTHER_ADDRESS));
            pipeline.copy(key.get(ConnectionKey.PORTS), back.get(Translation.PORTS));
            pipeline.lookUp(Table.CONNECTIONS, key, done);
        }
        // The container may have reused the ports for a connection to another backend.
        ConnectionState.mirrorState(pipeline, done);
        pipeline.asm.label(done);
    }

    /** Updates the MAC of the alias in R9, once in each tick, if its backend's address has one. */
    private static void refreshMac(Pipeline pipeline) {
        Label stale = new Label("first packet in this tick");
        Label done = new Label("MAC refreshed");
        Location translation = Connection.TRANSLATION.at(R9);
        pipeline.jumpIfDifferent(Connection.LAST_SEEN.at(R9), pipeline.now, stale);
        pipeline.asm.jump(done).label(stale);
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            Location key = pipeline.stack.allocate(OwnerKey.LAYOUT);
            pipeline.asm.store(key.get(OwnerKey.PREFIX_BITS), AddressPrefix.LENGTH_MAX);
            pipeline.copy(key.get(OwnerKey.ADDRESS), translation.get(Translation.OTHER_ADDRESS));
            pipeline.lookUp(Table.MACS, key, done);
        }
        pipeline.copy(translation.get(Translation.MAC), MacTable.MAC.at(R0));
        pipeline.asm.label(done);
    }
}
