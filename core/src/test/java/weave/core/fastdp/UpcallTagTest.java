package weave.core.fastdp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HexFormat;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class UpcallTagTest {
    private static final String START = "0277647600001002c0000201";
    private static final String PORT_AND_MACS = "00008100ffffffffffff020000000001";

    @ParameterizedTest
    @ValueSource(strings = {"", "81000005", "81000000", "88a8e007"})
    void shouldMoveTheTagIntoTheFrameWhenItIsInTheHeader(String tag) {
        byte[] upcall = HexFormat.of().parseHex(START + tag + PORT_AND_MACS + "0806");
        assertTrue(Upcall.restoreTag(new UnsafeBuffer(upcall), 0, upcall.length));
        assertEquals(START + PORT_AND_MACS + tag + "0806", HexFormat.of().formatHex(upcall));
    }

    @Test
    void shouldRefuseWhenTheTaggedFrameIsCutOff() {
        byte[] upcall = HexFormat.of().parseHex(START + "81000005" + PORT_AND_MACS + "08");
        assertFalse(Upcall.restoreTag(new UnsafeBuffer(upcall), 0, upcall.length));
    }
}
