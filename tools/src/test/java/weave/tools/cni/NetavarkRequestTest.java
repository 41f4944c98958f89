package weave.tools.cni;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.gossip.ipam.Cidr;
import weave.testkit.Seed;
import weave.tools.Mutations;
import weave.tools.workload.addressing.AddressRequest;
import weave.tools.workload.addressing.AddressTwins;

class NetavarkRequestTest {
    private static final JsonMapper JSON = new JsonMapper();
    private static final Optional<Cidr> DEFAULT_SUBNET = Optional.of(Cidr.parse("10.32.0.0/12"));
    private static final String SETUP =
            """
            {"container_id":"7529","container_name":"web",
             "port_mappings":[{"container_port":80,"host_ip":"","host_port":8080,
                               "protocol":"tcp,udp","range":2}],
             "network":{"options":{"mtu":"1300"},"ipam_options":{"driver":"none"},
                        "routes":[{"destination":"10.99.0.0/16","gateway":"10.40.0.9"}],
                        "subnets":[{"subnet":"10.40.0.0/24","gateway":"10.40.0.1"},
                                   {"subnet":"10.41.0.0/24","lease_range":null}]},
             "network_options":{"aliases":["www","a\\nb"],"interface_name":"eth1",
                                "static_ips":["10.41.0.7"],"static_mac":"02:00:00:00:00:01"}}
            """;

    @Test
    void shouldRequestAnAddressOfEachSubnetWhenOneIsStatic() throws IOException {
        NetavarkRequest request =
                NetavarkRequest.parse(JSON.readTree(SETUP), DEFAULT_SUBNET, AddressTwins.NONE);

        assertEquals(
                List.of(
                        new AddressRequest.Given(Cidr.parse("10.41.0.7/24")),
                        new AddressRequest.InSubnet(Cidr.parse("10.40.0.0/24"))),
                request.spec().addresses());
        assertEquals(Set.of("web", "www"), request.spec().dnsNames());
        assertEquals(Optional.empty(), request.network().gateway(), "Podman's default is unused");
        assertEquals(
                List.of("tcp 8080 80", "tcp 8081 81", "udp 8080 80", "udp 8081 81"),
                request.ports().stream()
                        .map(p -> p.protocol() + " " + p.hostPort() + " " + p.containerPort())
                        .toList());
    }

    @Test
    void shouldDisablePodmansAllocatorAndKeepTheChoicesWhenANetworkIsCreated() throws IOException {
        JsonNode defined =
                define(
                        "{dns_enabled: false,"
                                + " subnets: [{subnet: 10.40.0.0/24, gateway: 10.40.0.9}]}");

        assertEquals("none", defined.at("/ipam_options/driver").asText());
        NetavarkNetwork network = NetavarkNetwork.parse(defined);
        assertEquals(Optional.of(Cidr.literal("10.40.0.9")), network.gateway());
        assertFalse(network.hasDns());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "[]                                          | want a JSON object",
                "{ipam_options: {driver: dhcp}}              | --ipam-driver is \"dhcp\"",
                "{network_interface: eth0}                   | want weave, or nothing",
                "{ipv6_enabled: true}                        | --ipv6 is not supported",
                "{network_dns_servers: [192.0.2.1]}          | --dns is not supported",
                "{subnets: [{subnet: \"fd00::/64\"}]}        | want an IPv4 subnet",
                "{subnets: [{subnet: 10.40.0.0/31}]}         | 4 addresses or more",
                "{subnets: [{lease_range: {}}]}              | --ip-range is not supported",
                "{routes: [{metric: 5}]}                     | a metric in --route",
                "{options: {mtu: \"7\"}}                     | want 68 to 65535",
                "{options: {no_default_route: \"maybe\"}}    | want true or false",
                "{options: {isolate: \"true\"}}              | --opt is \"isolate\""
            })
    void shouldRefuseANetworkWhenASettingWouldHaveNoEffect(String network, String message) {
        String refusal = assertThrows(CniException.class, () -> define(network)).getMessage();
        assertTrue(refusal.contains(message), refusal);
    }

    @Test
    void shouldParseOrRefuseWhenTheInputIsDamaged() {
        Random random = new Random(Seed.next(NetavarkRequestTest.class));
        List<String> tokens = List.of("null", "[]", "{}", "-", "9", "99999", "/", ":", ",", "\"");
        for (int round = 0; round < Seed.rounds(5_000); round++) {
            String input = Mutations.of(SETUP, tokens, random);
            assertDoesNotThrow(() -> parseOrRefuse(input), input);
        }
    }

    private static void parseOrRefuse(String input) {
        try {
            JsonNode setup = JSON.readTree(input);
            NetavarkRequest.parse(setup, DEFAULT_SUBNET, AddressTwins.NONE);
            NetavarkNetwork.define(setup.path("network"), "weave", AddressTwins.NONE);
        } catch (JsonProcessingException | CniException _) {
            // Any other exception is a bug.
        }
    }

    private static JsonNode define(String yaml) throws IOException {
        return NetavarkNetwork.define(new YAMLMapper().readTree(yaml), "weave", AddressTwins.NONE);
    }
}
