package weave.tools.docker.plugin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import weave.gossip.ipam.Cidr;

class MembershipTest {
    private static final String CONTAINER =
            """
            {"Id": "deadbeefcafe0123", "Name": "/web", "NetworkSettings": {"Networks": {
                "bridge": {"EndpointID": "0123456789ab", "IPAddress": "172.17.0.2"},
                "weave": {"EndpointID": "abcdef012345", "IPAddress": "10.32.0.5", "IPPrefixLen": 12,
                    "Aliases": ["shop", "deadbeefcafe"]},
                "stopped": {"EndpointID": "", "IPAddress": ""}}}}
            """;

    private static Optional<Membership> of(String endpoint) throws JsonProcessingException {
        return Membership.of(new ObjectMapper().readTree(CONTAINER), endpoint);
    }

    @Test
    void shouldFindAddressAndNamesByTheBeginningOfAnEndpoint() throws JsonProcessingException {
        assertEquals(
                Optional.of(
                        new Membership(List.of(Cidr.parse("10.32.0.5/12")), Set.of("web", "shop"))),
                of("abcdef012"));
        assertEquals(Optional.empty(), of("fff000fff"));
    }

    @Test
    void shouldKeepANameWhenTheContainersIdBeginsWithIt() throws JsonProcessingException {
        String named = CONTAINER.replace("/web", "/dead").replace("shop", "d");
        Optional<Membership> found = Membership.of(new ObjectMapper().readTree(named), "abcdef012");
        assertEquals(Set.of("dead", "d"), found.orElseThrow().names());
    }
}
