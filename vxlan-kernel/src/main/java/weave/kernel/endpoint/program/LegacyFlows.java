package weave.kernel.endpoint.program;

import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.LESS;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R3;
import static weave.linux.bpf.Register.R7;

import weave.kernel.endpoint.maps.Connection;
import weave.kernel.endpoint.maps.ConnectionKey;
import weave.kernel.endpoint.maps.LegacyFlow;
import weave.kernel.endpoint.maps.Table;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.StackAllocator;

/**
 * The stage that consults the table of {@link LegacyFlow}s after an upgrade, for packets without a
 * connection, so that they know who opened an established connection. The table is never written,
 * and is released at the first start after its entries have expired.
 */
final class LegacyFlows {
    private LegacyFlows() {}

    /**
     * Jumps with the pipeline's opener, server port and flags set, if the table has the packet's
     * connection and policies still allow it. Denies a forbidden connection whose opener is
     * certain; otherwise continues.
     */
    static void adopt(Pipeline pipeline, Label adopted) {
        if (!pipeline.maps.has(Table.FLOWS)) {
            return;
        }
        BpfAssembler asm = pipeline.asm;
        Label unknown = new Label("no legacy flow");
        Label denied = new Label("legacy flow denied");
        Label portFound = new Label("server port found");
        pipeline.jumpIf(pipeline.opens, NOT_EQUAL, 0, unknown);
        pipeline.lookUp(Table.FLOWS, pipeline.wire, unknown);
        asm.mov(R7, R0);
        jumpIfExpired(pipeline, unknown);
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            Location serverPort = pipeline.stack.allocate(Short.BYTES);
            pipeline.copy(serverPort, pipeline.wire.get(ConnectionKey.OTHER_PORT));
            pipeline.jumpIf(
                    LegacyFlow.OPENER.at(R7), EQUAL, Connection.OPENED_BY_CONTAINER, portFound);
            pipeline.copy(serverPort, pipeline.wire.get(ConnectionKey.OWN_PORT));
            asm.label(portFound);
            Location ifindex = pipeline.wire.get(ConnectionKey.IFINDEX);
            PolicyCheck.evaluate(
                    pipeline,
                    new PolicyCheck.Query(
                            PolicyCheck.Query.Occasion.UNTRACKED,
                            ifindex,
                            LegacyFlow.OPENER.at(R7),
                            pipeline.peer,
                            serverPort),
                    denied);
            pipeline.copy(pipeline.serverPort, serverPort);
        }
        asm.load(R1, LegacyFlow.OPENER.at(R7)).store(pipeline.opener, R1);
        asm.load(R1, LegacyFlow.BEGUN.at(R7)).and(R1, Connection.BEGUN).or(R1, Connection.BRIDGED);
        asm.store(pipeline.flags, R1).jump(adopted).label(denied);
        pipeline.jumpIf(LegacyFlow.BEGUN.at(R7), NOT_EQUAL, 0, pipeline.deny);
        asm.label(unknown);
    }

    private static void jumpIfExpired(Pipeline pipeline, Label expired) {
        Label timeoutFound = new Label("legacy timeout");
        pipeline.asm.mov(R3, Connection.KEEPALIVE_TIMEOUT);
        pipeline.jumpIf(pipeline.protocol(), EQUAL, PacketParser.TCP, timeoutFound);
        pipeline.asm
                .jumpIf32(R1, EQUAL, PacketParser.SCTP, timeoutFound)
                .mov(R3, Connection.DATAGRAM_TIMEOUT)
                .label(timeoutFound)
                .load(R1, LegacyFlow.SEEN.at(R7))
                .add32(R1, R3)
                .load(R2, pipeline.now)
                .jumpIf32(R1, LESS, R2, expired);
    }
}
