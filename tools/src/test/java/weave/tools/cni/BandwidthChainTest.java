package weave.tools.cni;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BandwidthChainTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    0  | {}
                    0  | {"runtimeConfig":{"bandwidth":{"ingressRate":1,"egressRate":0}}}
                    30 | {"runtimeConfig":{"bandwidth":{"egressRate":1}}}
                    30 | {"runtimeConfig":{"bandwidth":{"EgressRate":1}}}
                    30 | {"awaitBandwidth":true}
                    5  | {"runtimeConfig":{"io.kubernetes.cri.pod-annotations":\
                    {"kubernetes.io/egress-bandwidth":"1M"}}}
                    """)
    void shouldWaitOnlyWhenAnEgressLimitIsAnnounced(long seconds, String json) throws Exception {
        assertEquals(seconds, timeoutSeconds(json));
    }

    @Test
    void shouldRejectTheKeyWhenItIsNoBoolean() {
        assertThrows(CniException.class, () -> timeoutSeconds("{\"awaitBandwidth\":\"yes\"}"));
    }

    private static long timeoutSeconds(String json) throws JsonProcessingException {
        return BandwidthChain.timeout(new JsonMapper().readTree(json)).toSeconds();
    }
}
