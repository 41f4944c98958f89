package weave.kernel.vxlan.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.kernel.vxlan.maps.DatapathMaps;
import weave.linux.bpf.BpfCode;
import weave.linux.bpf.BpfConstants;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.BpfProgram;
import weave.testkit.Privileged;

@Privileged
class ProgramsTest {
    private static final int UDP_PORT = 6784;
    private static final int KEY_LENGTH = 28;

    @ParameterizedTest
    @ValueSource(ints = {28, 44})
    void shouldBeAcceptedByTheVerifier(int keyLength) {
        try (DatapathMaps maps = DatapathMaps.create();
                LifeSign daemon = new LifeSign(maps, keyLength);
                BpfMap tap = TapCalls.empty();
                GuardCall guard = new GuardCall()) {
            assertEquals(
                    15,
                    mapsOf(OutboundProgram.assembleForPort(maps, daemon, tap, guard, keyLength)));
            assertEquals(14, mapsOf(OutboundProgram.assembleForTap(maps, keyLength)));
            assertEquals(13, mapsOf(OutboundProgram.assembleForStandIn(maps, daemon, keyLength)));
            assertEquals(
                    17, mapsOf(InboundProgram.assemble(maps, daemon, guard, UDP_PORT, keyLength)));
        }
    }

    @Test
    void shouldBeAcceptedWhenTheySteer() {
        try (DatapathMaps maps = DatapathMaps.create();
                LifeSign daemon = new LifeSign(maps, KEY_LENGTH);
                GuardCall guard = new GuardCall()) {
            try (BpfProgram program =
                    load(SteeringProgram.assemble(maps, daemon, guard, UDP_PORT))) {
                assertEquals(3, program.description().mapIds().size());
            }
            assertEquals(15, mapsOf(DeliveryProgram.assemble(maps, daemon, guard, KEY_LENGTH)));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = 44)
    void shouldBeFoundThroughAProgramWhenOnlyThatIsKnown(int keyLength) {
        try (DatapathMaps maps = DatapathMaps.create();
                BpfProgram program = load(OutboundProgram.assembleForTap(maps, keyLength))) {
            try (DatapathMaps adopted =
                    DatapathMaps.adopt(program.description().mapIds()).orElseThrow()) {
                assertEquals(maps.macs().description().id(), adopted.macs().description().id());
            }
            assertTrue(DatapathMaps.adopt(List.of()).isEmpty());
        }
    }

    @Test
    void shouldAdoptTheMapsWhenThePredecessorHadNoIpv6() {
        try (DatapathMaps old = DatapathMaps.create()) {
            List<Integer> ids =
                    Stream.of(
                                    old.settings(),
                                    old.macs(),
                                    old.peers(),
                                    old.neighbours(),
                                    old.traffic())
                            .map(map -> map.description().id())
                            .toList();
            try (DatapathMaps adopted = DatapathMaps.adopt(ids).orElseThrow()) {
                assertTrue(ids.contains(adopted.neighbours().description().id()));
                load(OutboundProgram.assembleForTap(adopted, KEY_LENGTH)).close();
            }
        }
    }

    private static int mapsOf(BpfCode code) {
        try (BpfProgram program = load(code)) {
            return program.description().mapIds().size();
        }
    }

    private static BpfProgram load(BpfCode code) {
        return BpfProgram.load("weave_test", BpfConstants.BPF_PROG_TYPE_SCHED_CLS, code);
    }
}
