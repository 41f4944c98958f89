package weave.tools.docker.autoattach;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import weave.gossip.ipam.Cidr;
import weave.tools.workload.addressing.AddressRequest;

class WeaveCidrTest {
    @Test
    void shouldReadWhatAttachTakes() {
        assertEquals(new WeaveCidr(false, List.of()), WeaveCidr.parse("none"));
        assertEquals(WeaveCidr.DEFAULT, WeaveCidr.parse(""));
        assertEquals(
                new WeaveCidr(
                        true,
                        List.of(
                                new AddressRequest.InDefaultSubnet(),
                                new AddressRequest.InSubnet(Cidr.parse("10.2.1.0/24")),
                                new AddressRequest.Given(Cidr.parse("10.2.1.5/24")))),
                WeaveCidr.parse(" net:default net:10.2.1.0/24, ip:10.2.1.5/24"));
    }

    @Test
    void shouldSayInOneLineWhatIsNoWish() {
        for (String nonsense : List.of("10.2.1.5", "none 10.2.1.5/24", "net:10.0.0.0/31", "a\nb")) {
            String message =
                    assertThrows(IllegalArgumentException.class, () -> WeaveCidr.parse(nonsense))
                            .getMessage();
            assertTrue(message.startsWith("WEAVE_CIDR: "), message);
        }
    }

    @Test
    void shouldPreferTheEnvironmentAndTheContainer() throws Exception {
        JsonNode bare = tree("{\"Env\":null,\"Labels\":null}");
        JsonNode label = tree("{\"Env\":[\"WEAVE_CIDR\"],\"Labels\":{\"WEAVE_CIDR\":\"b\"}}");
        JsonNode both = tree("{\"Env\":[\"WEAVE_CIDR=\"],\"Labels\":{\"WEAVE_CIDR\":\"c\"}}");
        assertEquals(Optional.empty(), WeaveCidr.textIn(bare));
        assertEquals(Optional.of("b"), WeaveCidr.textIn(bare, label));
        assertEquals(Optional.of(""), WeaveCidr.textIn(both));
        assertEquals(Optional.of(""), WeaveCidr.textIn(label, both));
    }

    private static JsonNode tree(String json) throws JsonProcessingException {
        return new ObjectMapper().readTree(json);
    }
}
