package weave.tools.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.gossip.ipam.Cidr;
import weave.tools.workload.addressing.AddressRequest;
import weave.tools.workload.addressing.AttachException;

class AddressRequestTest {
    @Test
    void shouldKnowTheNetworksOfTheHost() {
        Cidr own = Cidr.parse("192.0.2.1/24");
        HostNetworks.check(AddressRequest.parse("192.0.3.1/24"), "eth0", own);
        HostNetworks.check(AddressRequest.parse("192.0.0.1/16"), "eth0", own);
        HostNetworks.check(AddressRequest.parse("net:192.0.2.0/24"), "eth0", own);
        for (String text : "192.0.2.9/24 192.0.2.129/25 192.0.2.1/16".split(" ")) {
            AttachException refused =
                    assertThrows(
                            AttachException.class,
                            () -> HostNetworks.check(AddressRequest.parse(text), "eth0", own));
            assertEquals(AttachException.Kind.MISUSE, refused.kind());
            assertTrue(refused.getMessage().startsWith(text), refused.getMessage());
        }
    }

    @Test
    void shouldReadThePresentWithoutTheirPrefix() {
        AddressRequest.Present one =
                (AddressRequest.Present) AddressRequest.parsePresent("10.32.0.1");
        assertEquals(one, AddressRequest.parsePresent("ip:10.32.0.1"));
        assertEquals(
                AddressRequest.parse("10.32.0.1/12"), AddressRequest.parsePresent("10.32.0.1/12"));
        assertThrows(
                IllegalArgumentException.class, () -> AddressRequest.parsePresent("10.32.0.999"));
        Cidr narrow = Cidr.parse("10.32.0.1/24");
        Cidr wide = Cidr.parse("10.32.0.1/12");
        Cidr other = Cidr.parse("10.32.0.2/12");
        assertEquals(List.of(), one.among(List.of(other)));
        assertEquals(List.of(wide), one.among(List.of(other, wide, wide)));
        AttachException which =
                assertThrows(AttachException.class, () -> one.among(List.of(narrow, wide)));
        assertEquals("10.32.0.1: which of [10.32.0.1/24, 10.32.0.1/12]?", which.getMessage());
    }

    @Test
    void shouldReadRequests() {
        assertEquals(
                new AddressRequest.Given(Cidr.parse("10.32.0.1/12")),
                AddressRequest.parse("ip:10.32.0.1/12"));
        assertEquals(
                new AddressRequest.Given(Cidr.parse("10.32.0.1/12")),
                AddressRequest.parse("10.32.0.1/12"));
        assertEquals(
                new AddressRequest.InSubnet(Cidr.parse("10.32.1.0/24")),
                AddressRequest.parse("net:10.32.1.0/24"));
        assertEquals(new AddressRequest.InDefaultSubnet(), AddressRequest.parse("net:default"));
    }

    /** As with Weave Net, whose scripts do either. */
    @Test
    void shouldAcceptASubnetsFirstAddressAndRefuseSubnetsWithoutAnyToHandOut() {
        for (String text : "10.2.1.0/24 10.32.3.2/31 net:10.32.3.0/30 net:default".split(" ")) {
            AddressRequest.checkAll(List.of(AddressRequest.parse(text)));
        }
        for (String text : "net:10.32.3.2/31 net:10.32.3.2/32".split(" ")) {
            AddressRequest request = AddressRequest.parse(text);
            AttachException refused =
                    assertThrows(
                            AttachException.class, () -> AddressRequest.checkAll(List.of(request)));
            assertEquals(text + ": want a subnet of 4 addresses or more", refused.getMessage());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"net:", "ip:", "net:10.32.1.1/24", "ip:net:default", "default", "c1"})
    void shouldRefuseWhatIsNoRequest(String text) {
        IllegalArgumentException refused =
                assertThrows(IllegalArgumentException.class, () -> AddressRequest.parse(text));
        assertTrue(refused.getMessage().endsWith("net:<cidr> or net:default"));
    }

    @Test
    void shouldTellAddressesFromContainers() {
        for (String address : "10.0.0.1/8 net:default ip:1 net:x fd00::1/64 ::/0".split(" ")) {
            assertTrue(AddressRequest.looksLikeOne(address), address);
        }
        for (String container :
                "c1 1234 /proc/1/ns/net 0123456789ab my-net:1 10.0.0.1".split(" ")) {
            assertFalse(AddressRequest.looksLikeOne(container), container);
        }
    }
}
