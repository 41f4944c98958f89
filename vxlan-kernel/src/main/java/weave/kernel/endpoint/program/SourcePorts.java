package weave.kernel.endpoint.program;

import static weave.linux.bpf.BpfHelpers.BPF_FUNC_get_prandom_u32;
import static weave.linux.bpf.Condition.GREATER_OR_EQUAL;
import static weave.linux.bpf.Condition.LESS;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Condition.SIGNED_LESS;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R8;
import static weave.linux.bpf.Register.R9;

import weave.kernel.endpoint.maps.Connection;
import weave.kernel.endpoint.maps.ConnectionKey;
import weave.kernel.endpoint.maps.Counters;
import weave.kernel.endpoint.maps.Translation;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.StackAllocator;

/**
 * The stage that gives a container's new connection another source port if its backend would take
 * it for an open one. A container may use one source port for two services that share a backend, or
 * for a service and its backend, whether the port or netfilter translates them.
 */
final class SourcePorts {
    /** How many random source ports are tried after a collision. */
    private static final int PORT_ATTEMPTS = 32;

    /**
     * This many of the first come from {@link #FIRST_PORT}, and this many of the last may take the
     * port of a finished exchange.
     */
    private static final int CAREFUL_ATTEMPTS = 4;

    /** From here to 32767, ports are below those that the container's kernel chooses. */
    private static final int FIRST_PORT = 0x4000;

    /** Later attempts take any port from here on, as conntrack does. */
    private static final int FIRST_UNPRIVILEGED = 1024;

    /** {@link NatReservation} finds collisions at further backends, at the cost of one packet. */
    private static final int BACKENDS_CHECKED = 16;

    private SourcePorts() {}

    /**
     * Sets {@link Pipeline#isPortTaken} if kube-proxy may choose a backend, from the list in R7, to
     * which the packet's source port has a connection that conntrack does not know.
     */
    static void checkBackends(Pipeline pipeline) {
        BpfAssembler asm = pipeline.asm;
        Label check = new Label("check a backend");
        Label next = new Label("next backend");
        Label done = new Label("backends checked");
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            Location key = pipeline.stack.allocate(ConnectionKey.LAYOUT);
            pipeline.copy(key, pipeline.wire);
            asm.mov(R8, 0).label(check).mov(R0, R8);
            ServiceTranslator.findBackend(pipeline, done);
            pipeline.copy(key.get(ConnectionKey.OTHER_ADDRESS), Translation.OTHER_ADDRESS.at(R0));
            pipeline.copy(key.get(ConnectionKey.OTHER_PORT), Translation.OTHER_PORT.at(R0));
            pipeline.findLive(key, next);
        }
        Connection.jumpIfClosed(asm, next);
        pipeline.jumpIfSet(Connection.FLAGS.at(R9), Connection.BRIDGED, next);
        expireIfFinished(pipeline, next);
        asm.store(pipeline.isPortTaken, 1).jump(done);
        asm.label(next).add(R8, 1).jumpIf(R8, LESS, BACKENDS_CHECKED, check).label(done);
    }

    /**
     * An answered UDP exchange in R9 gives up its port once it is idle. It does so at once if the
     * new connection is held, as the table may have no room for another port's entries.
     */
    private static void expireIfFinished(Pipeline pipeline, Label expired) {
        BpfAssembler asm = pipeline.asm;
        Label answered = new Label("exchange was answered");
        Label finished = new Label("exchange is over");
        Label inUse = new Label("port is in use");
        Connection.jumpIfEstablished(asm, inUse);
        Connection.jumpIfAnswered(asm, answered);
        asm.jump(inUse).label(answered);
        pipeline.jumpIfSet(pipeline.flags, Connection.HELD, finished);
        ConnectionState.loadIdleTicks(pipeline, R1);
        asm.jumpIf32(R1, SIGNED_LESS, Connection.IDLE_TICKS, inUse)
                .label(finished)
                .store(Connection.EXPIRES.at(R9), 0)
                .jump(expired)
                .label(inUse);
    }

    /**
     * Changes the source port until no open connection has the pipeline's key. If none is found,
     * kube-proxy gets a service's connection, and any other packet is dropped and counted.
     */
    static void avoidCollision(Pipeline pipeline) {
        BpfAssembler asm = pipeline.asm;
        Label attempt = new Label("try a source port");
        Label translated = new Label("translated already");
        Label firstCollision = new Label("first collision");
        Label collision = new Label("collision");
        Label free = new Label("key is free");
        pipeline.jumpIf(pipeline.isPortTaken, NOT_EQUAL, 0, firstCollision);
        jumpIfUnused(pipeline, free);
        pipeline.jumpIfSet(pipeline.flags, Connection.TRANSLATED, translated);
        pipeline.jumpIfClear(
                Connection.FLAGS.at(R9), Connection.TRANSLATED | Connection.RESERVED, free);
        asm.label(firstCollision);
        keepDestination(pipeline);
        asm.jump(collision).label(translated);
        ServiceTranslator.jumpUnlessOwnEntry(pipeline, collision);
        asm.jump(free).label(collision).mov(R8, 0).label(attempt);
        tryPort(pipeline, free);
        asm.add(R8, 1).jumpIf(R8, LESS, PORT_ATTEMPTS, attempt);
        Label ofService = new Label("no port for this backend");
        pipeline.jumpIfDifferent(pipeline.peer, pipeline.destination(), ofService);
        Overflow.countLoss(pipeline, Counters.Losses.COLLIDED);
        asm.jump(pipeline.drop).label(ofService);
        ServiceTranslator.leaveToKubeProxy(pipeline);
        asm.label(free);
    }

    /** R8 is the number of the attempt. */
    private static void tryPort(Pipeline pipeline, Label free) {
        BpfAssembler asm = pipeline.asm;
        Label any = new Label("any port");
        Label chosen = new Label("port chosen");
        Label taken = new Label("port is taken");
        asm.call(BPF_FUNC_get_prandom_u32)
                .jumpIf(R8, GREATER_OR_EQUAL, CAREFUL_ATTEMPTS, any)
                .and(R0, FIRST_PORT - 1)
                .or(R0, FIRST_PORT)
                .jump(chosen)
                .label(any)
                .mod32(R0, (1 << Short.SIZE) - FIRST_UNPRIVILEGED)
                .add(R0, FIRST_UNPRIVILEGED)
                .label(chosen)
                .bigEndian16(R0)
                .store(pipeline.target.get(Translation.OWN_PORT), R0)
                .store(pipeline.key.get(ConnectionKey.OWN_PORT), R0);
        jumpIfUnused(pipeline, free);
        asm.jumpIf(R8, LESS, PORT_ATTEMPTS - CAREFUL_ATTEMPTS, taken);
        pipeline.jumpIfSet(Connection.FLAGS.at(R9), Connection.BRIDGED, taken);
        expireIfFinished(pipeline, free);
        asm.label(taken);
    }

    private static void jumpIfUnused(Pipeline pipeline, Label unused) {
        pipeline.findLive(pipeline.key, unused);
        Connection.jumpIfClosed(pipeline.asm, unused);
    }

    /** Makes a connection a translated one whose target is its own destination. */
    private static void keepDestination(Pipeline pipeline) {
        pipeline.asm.mov(R2, 0);
        pipeline.loadBytes(pipeline.target.get(Translation.MAC), pipeline.drop);
        ServiceTranslator.translateToWire(pipeline, pipeline.target);
        pipeline.setBits(pipeline.flags, Connection.TRANSLATED);
    }
}
