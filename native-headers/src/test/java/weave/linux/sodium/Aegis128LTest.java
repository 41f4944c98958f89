package weave.linux.sodium;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.HexFormat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.testkit.Allocation;

/** Checks the binding with the test vectors of draft-irtf-cfrg-aegis-aead-16, appendix A.2. */
class Aegis128LTest {
    private static final HexFormat HEX = HexFormat.of();

    private final Arena arena = Arena.ofConfined();
    private final MemorySegment key = memory("10010000000000000000000000000000");
    private final MemorySegment nonce = memory("10000200000000000000000000000000");
    private final MemorySegment tag = arena.allocate(Aegis128L.TAG_LENGTH);

    @BeforeAll
    static void requireTheLibrary() {
        assertTrue(Aegis128L.isPresent(), "no libsodium with AEGIS: build online");
    }

    @AfterEach
    void free() {
        arena.close();
    }

    @ParameterizedTest
    @CsvSource({
        "'', 00000000000000000000000000000000, c1c0e58bd913006feba00f4b3cc3594e,"
                + "25835bfbb21632176cf03840687cb968cace4617af1bd0f7d064c639a5c79ee4",
        "'', '', '', 1360dc9db8ae42455f6e5b6a9d488ea4f2184c4e12120249335c4ee84bafe25d",
        "0001020304050607, 000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f,"
                + "79d94593d8c2119d7e8fd9b8fc77845c5c077a05b2528b6ac54b563aed8efe84,"
                + "022cb796fe7e0ae1197525ff67e309484cfbab6528ddef89f17d74ef8ecd82b3",
        "0001020304050607, 000102030405060708090a0b0c0d, 79d94593d8c2119d7e8fd9b8fc77,"
                + "86f1b80bfb463aba711d15405d094baf4a55a15dbfec81a76f35ed0b9c8b04ac",
        "000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f20212223242526272829,"
                + "101112131415161718191a1b1c1d1e1f202122232425262728292a2b2c2d2e2f"
                + "3031323334353637,"
                + "b31052ad1cca4e291abcf2df3502e6bdb1bfd6db36798be3607b1f94d34478aa"
                + "7ede7f7a990fec10,"
                + "b91e2947a33da8bee89b6794e647baf0fc835ff574aca3fc27c33be0db2aff98"
    })
    void shouldMatchThePublishedVectorsWhenInPlaceOrNot(
            String associated, String plain, String encrypted, String expectedTag) {
        MemorySegment header = memory(associated);
        MemorySegment text = memory(plain);
        for (MemorySegment into : new MemorySegment[] {arena.allocate(text.byteSize()), text}) {
            seal(into, text, header);
            assertEquals(encrypted, hex(into));
            assertEquals(expectedTag, hex(tag));
            assertTrue(open(into, header));
            assertEquals(plain, hex(into));
        }
    }

    @Test
    void shouldReleaseNoPlaintextWhenAnyByteOfTheTagIsWrong() {
        MemorySegment header = memory("0001020304050607");
        for (int i = 0; i < Aegis128L.TAG_LENGTH; i++) {
            MemorySegment text = memory("0102030405");
            seal(text, text, header);
            tag.set(JAVA_BYTE, i, (byte) (tag.get(JAVA_BYTE, i) ^ 1));
            assertFalse(open(text, header), "byte " + i);
            assertEquals("0000000000", hex(text));
        }
    }

    @Test
    void shouldAllocateNothingWhenSealingAndOpening() {
        MemorySegment header = arena.allocate(14);
        MemorySegment text = arena.allocate(1400);
        Runnable both =
                () -> {
                    seal(text, text, header);
                    assertTrue(open(text, header));
                };
        assertEquals(0, Allocation.bytes(10_000, both));
    }

    private void seal(MemorySegment into, MemorySegment text, MemorySegment header) {
        Aegis128L.seal(
                into.address(),
                tag.address(),
                text.address(),
                (int) text.byteSize(),
                header.address(),
                (int) header.byteSize(),
                nonce.address(),
                key.address());
    }

    private boolean open(MemorySegment text, MemorySegment header) {
        return Aegis128L.open(
                text.address(),
                text.address(),
                tag.address(),
                (int) text.byteSize(),
                header.address(),
                (int) header.byteSize(),
                nonce.address(),
                key.address());
    }

    private MemorySegment memory(String hex) {
        return arena.allocateFrom(JAVA_BYTE, HEX.parseHex(hex));
    }

    private static String hex(MemorySegment memory) {
        return HEX.formatHex(memory.toArray(JAVA_BYTE));
    }
}
