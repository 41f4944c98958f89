package weave.bench.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import weave.bench.carrier.ServicePort;

class NodeRulesTest {
    /** The expected names are from a node with kube-proxy 1.34.3. */
    @Test
    void shouldNameChainsAsKubeProxyDoesWhenGivenItsIdentities() {
        assertEquals(
                "KUBE-SVC-NPX46M4PTMTKRN6Y",
                NodeRules.chain("KUBE-SVC-", "default/kubernetes:httpstcp"));
        assertEquals(
                "KUBE-SEP-GDT7UD7DCGSKYHSM",
                NodeRules.chain("KUBE-SEP-", "default/kubernetes:httpstcp192.0.2.1:6443"));
    }

    @Test
    void shouldWriteARuleForEachAddressWhenThereAreManyServices() {
        Services services = Services.of(5000);
        assertEquals(5000, services.ports().stream().map(ServicePort::ip).distinct().count());
        List<String> dispatch =
                NodeRules.text(services)
                        .lines()
                        .filter(line -> line.startsWith("-A KUBE-SERVICES "))
                        .map(line -> line.substring(line.indexOf(" -j ") + 4))
                        .distinct()
                        .toList();
        assertEquals(5001, dispatch.size());
        assertEquals("KUBE-NODEPORTS", dispatch.getLast());
    }
}
