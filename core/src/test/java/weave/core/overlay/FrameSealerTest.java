package weave.core.overlay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** What ciphers need not do themselves. */
class FrameSealerTest {
    @Test
    void shouldSealInOnePieceWhatLiesInTwo() {
        List<String> sealed = new ArrayList<>();
        FrameSealer sealer =
                (buffer, offset, length, field) -> {
                    byte[] text = new byte[length];
                    buffer.getBytes(offset, text);
                    sealed.add(field + " " + HexFormat.of().formatHex(text));
                };
        UnsafeBuffer buffer = new UnsafeBuffer(new byte[] {9, 1, 2, 9, 9, 9, 9});
        UnsafeBuffer tail = new UnsafeBuffer(new byte[] {8, 3, 4, 5, 8});
        sealer.seal(buffer, 1, 2, tail, 1, 3, 77);
        sealer.seal(buffer, 2, 0, tail, 1, 3, 78);
        assertEquals(List.of("77 0102030405", "78 030405"), sealed);
        assertFalse(sealer.sealsOutOfPlace());
        assertEquals(0, sealer.epochField());
        assertTrue(sealer.renewKey(), "with one key there is nothing to run out");
    }

    @Test
    void shouldNumberTheDatagramsOfBothPathsFromZero() {
        FrameOpener opener = (_, _, _, _) -> true;
        assertEquals(5, opener.number(5));
        assertEquals(5, opener.number(Long.MIN_VALUE | 5));
    }
}
