package weave.gossip.gob;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import weave.testkit.Seed;

/** Compares the encodings that reuse work with the plain writer and reader. */
class CachedEncodingTest {
    private static final GobField<Long> VALUE = new GobField<>("Value", GobType.UINT);

    private final Random random = new Random(Seed.next(CachedEncodingTest.class));
    private int written;
    private final GobType<Long> element =
            GobType.struct(
                    "element",
                    List.of(VALUE),
                    row -> row.get(VALUE),
                    (row, value) -> {
                        written++;
                        row.set(VALUE, value);
                    });
    private final GobType<List<Long>> plain = GobType.list(element);
    private final GobType<List<Long>> incremental = GobType.incrementalList(element);

    @Test
    void shouldEncodeOneElementWhenOneOfAThousandIsNew() {
        List<Long> values = new ArrayList<>(random.longs(1000).boxed().toList());
        incremental.encode(values);
        written = 0;
        values.add(500, 7L);
        incremental.encode(values);
        assertEquals(1, written);
    }

    @Test
    void shouldWriteThePlainBytesWhenAListChangesAtRandom() {
        List<Long> values = new ArrayList<>();
        for (int round = 0; round < 2000; round++) {
            int at = random.nextInt(values.size() + 1);
            values.subList(at, Math.min(values.size(), at + random.nextInt(3))).clear();
            for (int left = random.nextInt(3); left > 0; left--) {
                values.add(random.nextInt(values.size() + 1), 1L << (9 * random.nextInt(4)));
            }
            assertArrayEquals(
                    new GobWriter().write(plain, values).drain(), incremental.encode(values));
        }
    }

    @Test
    void shouldAgreeWithThePlainReaderWhenBytesAreDamaged() throws Exception {
        byte[] valid = plain.encode(List.of(0L, 1L, 70_000L));
        for (int round = 0; round < 3000; round++) {
            byte[] bytes = Arrays.copyOf(valid, valid.length - 2 + random.nextInt(5));
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(-3, 5);
            assertEquals(
                    outcome(() -> new GobReader(bytes).next(plain)),
                    outcome(() -> plain.decode(bytes)));
        }
    }

    private static Object outcome(Callable<List<Long>> reader) throws Exception {
        try {
            return reader.call();
        } catch (GobException e) {
            return e.getMessage();
        }
    }
}
