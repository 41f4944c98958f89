package weave.gossip.ipam;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CidrTest {
    @ParameterizedTest
    @CsvSource({
        "10.32.0.1/12, 10.32.0.0, 1048576, 10.32.0.1, 1048574",
        "10.32.0.6/30, 10.32.0.4, 4, 10.32.0.5, 2",
        "10.32.0.7/31, 10.32.0.6, 2, 10.32.0.6, 2",
        "255.255.255.255/32, 255.255.255.255, 1, 255.255.255.255, 1",
        "200.1.2.3/0, 0.0.0.0, 4294967296, 0.0.0.1, 4294967294"
    })
    void shouldKnowItsNetworkAndTheHostsInIt(
            String text, String start, long size, String firstHost, long hosts) {
        Cidr cidr = Cidr.parseIpv4(text);
        assertEquals(text, cidr.toString());
        assertEquals(Ipv4.parse(start), cidr.start());
        assertEquals(size, cidr.size());
        assertEquals(new AddressRange(cidr.start(), cidr.start() + size), cidr.range());
        assertEquals(Ipv4.parse(firstHost), cidr.hosts().start());
        assertEquals(hosts, cidr.hosts().size());
    }

    @ParameterizedTest
    @CsvSource({
        "10.32.4.0/24, 10.32.0.0/12, true",
        "10.32.0.0/12, 10.32.0.0/12, true",
        "10.32.0.0/12, 10.32.4.0/24, false",
        "10.48.0.0/24, 10.32.0.0/12, false",
        "fd00::1/64, fd00::/8, true",
        "a20::/12, 10.32.0.0/12, false"
    })
    void shouldKnowWhetherItIsAPartOfAnother(String one, String other, boolean isPart) {
        assertEquals(isPart, Cidr.parse(one).isWithin(Cidr.parse(other)));
    }

    @Test
    void shouldTellANetworkFromAnAddressInIt() {
        assertTrue(Cidr.parse("10.32.0.0/12").isNetwork());
        assertFalse(Cidr.parse("10.32.0.1/12").isNetwork());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "10.32.0.1",
                "10.32.0.1/33",
                "10.32.0.1/",
                "10.32.0.1/-1",
                "10.32.0.1/012",
                "10.32.0/12",
                "10.32.0.1.2/12",
                "10.32.0.256/12",
                "10.32.0.0001/12",
                "10.32..1/12",
                "10.32.0.a/12",
                "10.32.0.:/12",
                "10.32.0.-1/12"
            })
    void shouldRefuseWhatIsNoneOfIpv4InTheOriginalsWords(String text) {
        String message =
                assertThrows(IllegalArgumentException.class, () -> Cidr.parseIpv4(text))
                        .getMessage();
        assertTrue(message.startsWith("invalid "), message);
    }

    @Test
    void shouldRefuseNumbersThatAreTooLarge() {
        assertThrows(IllegalArgumentException.class, () -> new Cidr(Ipv4.COUNT, 32));
        assertThrows(IllegalArgumentException.class, () -> new Cidr(-1, 32));
        assertThrows(IllegalArgumentException.class, () -> new Cidr(0, 33));
        assertThrows(IllegalArgumentException.class, () -> new Cidr(0, -1));
    }

    @ParameterizedTest
    @CsvSource({
        "10.32.0.1/12, 10.32.0.0/12",
        "10.47.255.255/12, 10.32.0.0/12",
        "10.1.1.1/32, 10.1.1.1/32",
        "10.1.1.129/25, 10.1.1.128/25",
        "fd00::1/64, fd00::/64",
        "fd00::1:0:0:2/127, fd00::1:0:0:2/127",
        "::1/128, ::1/128",
        "255.255.255.255/1, 128.0.0.0/1"
    })
    void shouldKnowTheNetworkOfEitherFamily(String text, String network) {
        assertEquals(text, Cidr.parse(text).toString());
        assertEquals(network, Cidr.parse(text).network().toString());
        assertEquals(text.equals(network), Cidr.parse(text).isNetwork());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "/",
                "10.32.0.1",
                "10.32.0.1/",
                "10.32.0.1/33",
                "10.32.0.1/0",
                "10.32.0.1/-1",
                "10.32/12",
                "10.32.0.1/12/12",
                "host/12",
                "fd00::1/129",
                "10.32.0.1 /12",
                "\n/8"
            })
    void shouldRefuseWhatIsNone(String text) {
        IllegalArgumentException refused =
                assertThrows(IllegalArgumentException.class, () -> Cidr.parse(text));
        assertTrue(refused.getMessage().contains("want <address>/<prefix length>"));
        assertEquals(1, refused.getMessage().lines().count());
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.5/8, not a usable host address",
        "0.0.0.0/8, not a usable host address",
        "0.1.2.3/8, not a usable host address",
        "224.0.0.1/4, not a usable host address",
        "::1/64, not a usable host address",
        "ff02::1/16, not a usable host address",
        "10.47.255.255/12, is the subnet's broadcast address: choose another",
        "10.32.0.3/30, is the subnet's broadcast address: choose another"
    })
    void shouldSayWhyNoInterfaceCanHaveIt(String text, String reason) {
        assertEquals(text + ": " + reason, Cidr.parse(text).objection().orElseThrow());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "10.32.0.1/12",
                "10.2.1.0/24",
                "10.32.0.0/31",
                "10.32.0.1/31",
                "10.9.9.9/32",
                "fd00::/64"
            })
    void shouldObjectToNothingElse(String text) {
        assertEquals(Optional.empty(), Cidr.parse(text).objection());
    }
}
