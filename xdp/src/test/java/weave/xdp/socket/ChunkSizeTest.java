package weave.xdp.socket;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChunkSizeTest {
    @ParameterizedTest
    @CsvSource({
        "ZERO_COPY, 576, 4096, true",
        "ZERO_COPY, 1500, 4096, true",
        "ZERO_COPY, 3050, 4096, true",
        "ZERO_COPY, 3051, 4096, false",
        "ZERO_COPY, 9000, 4096, false",
        "ANY, 1500, 4096, true",
        "ANY, 3051, 4096, false"
    })
    void shouldAllowForDriverRoundingWhenZeroCopyIsPossible(
            CopyMode mode, int mtu, int chunkSize, boolean fits) {
        assertEquals(chunkSize, ChunkSize.of(mode, mtu));
        assertEquals(fits, ChunkSize.holds(mode, chunkSize, mtu));
    }

    @ParameterizedTest
    @CsvSource({
        "1500, 2048, true",
        "1770, 2048, true",
        "1771, 4096, true",
        "3818, 4096, true",
        "3819, 4096, false"
    })
    void shouldUseTheWholeChunkWhenTheKernelCopies(int mtu, int chunkSize, boolean fits) {
        assertEquals(chunkSize, ChunkSize.of(CopyMode.COPY, mtu));
        assertEquals(fits, ChunkSize.holds(CopyMode.COPY, chunkSize, mtu));
    }
}
