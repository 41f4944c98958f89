package weave.tools.host.firewall.rules;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import weave.kernel.netfilter.NftData;
import weave.kernel.netfilter.NftElement;
import weave.kernel.netfilter.NftExpression;
import weave.kernel.netfilter.NftRule;

class NftDecoderTest {
    private static final List<String> NAMES =
            List.of(
                    "payload",
                    "payload",
                    "meta",
                    "ct",
                    "fib",
                    "numgen",
                    "bitwise",
                    "immediate",
                    "cmp",
                    "cmp",
                    "lookup",
                    "nat",
                    "counter",
                    "log");
    private static final List<NftSetKind> KINDS = List.of(NftSetKind.values());
    private static final int[] NUMBERS = {0, 1, 1, 1, 1, 1, 2, 3, 4, 6, 8, 12, 16, 24, -3};
    private static final int[] LENGTHS = {0, 1, 2, 4, 4, 8, 12, 16, 32};

    private final Random random = new Random(43);

    @Test
    void shouldNotThrowWhenInstructionsAreRandom() {
        for (int i = 0; i < 50_000; i++) {
            NftSets sets =
                    new NftSets(
                            _ -> Stream.generate(this::element).limit(2).toList(),
                            _ -> KINDS.get(random.nextInt(KINDS.size())),
                            i % 2 == 0);
            NftRule rule = new NftRule(Stream.generate(this::expression).limit(4).toList());
            NftDecoder.decode(List.of(rule), sets).forEach(one -> assertNotNull(one.target()));
            assertNotNull(MarkSetters.ofNftables(List.of(rule), sets));
        }
    }

    private NftExpression expression() {
        Map<Integer, Integer> numbers = new HashMap<>();
        Map<Integer, NftData> data = new HashMap<>();
        for (int type = 1; type <= 5; type++) {
            if (random.nextInt(8) > 0) {
                numbers.put(type, NUMBERS[random.nextInt(NUMBERS.length)]);
                data.put(type, data());
            }
        }
        return new NftExpression(NAMES.get(random.nextInt(NAMES.size())), numbers, data, "set");
    }

    private NftElement element() {
        return new NftElement(
                bytes(), random.nextBoolean(), random.nextInt(8) == 0, Optional.of(data()));
    }

    private NftData data() {
        return random.nextInt(8) == 0
                ? new NftData.Verdict(random.nextInt(-6, 4), "chain")
                : new NftData.Value(bytes());
    }

    private byte[] bytes() {
        byte[] bytes = new byte[LENGTHS[random.nextInt(LENGTHS.length)]];
        if (random.nextBoolean()) {
            random.nextBytes(bytes);
        }
        return bytes;
    }
}
