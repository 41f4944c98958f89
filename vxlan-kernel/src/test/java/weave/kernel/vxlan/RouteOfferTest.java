package weave.kernel.vxlan;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import weave.testkit.Seed;

class RouteOfferTest {
    private static final String WIRE =
            "00000007" + "fa0000000101" + "0200ff000002" + "00000000000000000000ffffc0a80001";
    private static final RouteOffer OFFER =
            new RouteOffer(
                    7, 0xFA00_0000_0101L, new TreeMap<>(Map.of(0xC0A8_0001, 0x0200_FF00_0002L)));

    @Test
    void shouldMatchTheProtocolPageWhenEncoded() {
        assertEquals(WIRE, HexFormat.of().formatHex(OFFER.encode()));
        assertEquals(
                WIRE.substring(0, 20), HexFormat.of().formatHex(OFFER.acknowledgement().encode()));
    }

    @Test
    void shouldSkipAnEntryWhenItIsIpv6OrHasAGroupMac() {
        String others =
                "020000000003"
                        + "fd00"
                        + "00".repeat(14)
                        + "010000000004"
                        + "00000000000000000000ffff0a200004";
        assertEquals(OFFER, decode(WIRE + others));
    }

    @Test
    void shouldOfferNothingWhenTheMessageIsTruncatedOrTooLong() {
        assertEquals(RouteOffer.NONE, decode(WIRE.substring(0, WIRE.length() - 2)));
        assertEquals(OFFER, decode(WIRE + "00".repeat(22 * (RouteOffer.ADDRESSES_MAX - 1))));
        assertEquals(RouteOffer.NONE, decode(WIRE + "00".repeat(22 * RouteOffer.ADDRESSES_MAX)));
    }

    @Test
    void shouldDecodeToAValidOfferWhenBytesAreDamaged() {
        Random random = new Random(Seed.next(RouteOfferTest.class));
        for (int i = 0; i < 10_000; i++) {
            byte[] bytes = OFFER.encode();
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            RouteOffer decoded =
                    RouteOffer.decode(
                            random.nextBoolean()
                                    ? bytes
                                    : Arrays.copyOf(bytes, random.nextInt(80)));
            assertEquals(decoded, RouteOffer.decode(decoded.encode()));
        }
    }

    private static RouteOffer decode(String hex) {
        return RouteOffer.decode(HexFormat.of().parseHex(hex));
    }
}
