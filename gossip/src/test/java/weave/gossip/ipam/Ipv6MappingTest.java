package weave.gossip.ipam;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class Ipv6MappingTest {
    private static final Cidr RANGE = Cidr.parse("10.32.0.0/12");

    @ParameterizedTest
    @CsvSource({
        "fd00::/56, 10.32.0.0/12, 10.32.0.7/12, fd00::a20:7/108",
        "fd00::/96, 192.168.0.0/16, 192.168.255.1/24, fd00::c0a8:ff01/120",
        "fd00::fff0:0/108, 10.32.0.0/12, 10.47.0.7/12, fd00::ffff:7/108",
        "fd00:0:0:1::/100, 10.32.0.0/12, 10.32.0.7/32, fd00:0:0:1::7/128"
    })
    void shouldMapBothWaysWhenAnAddressIsInTheRange(
            String prefix, String range, String ipv4, String ipv6) {
        Ipv6Mapping mapping = new Ipv6Mapping(Cidr.parse(prefix), Cidr.parse(range));

        assertEquals(ipv6, mapping.toIpv6(Cidr.parse(ipv4)).orElseThrow().toString());
        assertEquals(ipv4, mapping.toIpv4(Cidr.parse(ipv6)).orElseThrow().toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.48.0.0/12", "fd00::a30:0/108", "fd01::a20:7/108"})
    void shouldHaveNoTwinWhenAnAddressIsOutside(String address) {
        Ipv6Mapping mapping = new Ipv6Mapping(Cidr.parse("fd00::/64"), RANGE);

        assertEquals(Optional.empty(), mapping.toIpv6(Cidr.parse(address)));
        assertEquals(Optional.empty(), mapping.toIpv4(Cidr.parse(address)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"fd00::/109", "fd00::1/64", "fe80::/64", "ff02::/64", "::/64", "10.0.0.0/8"})
    void shouldObjectWhenAPrefixIsUnsuitable(String prefix) {
        assertTrue(Ipv6Mapping.objection(Cidr.parse(prefix), RANGE).isPresent());
    }
}
