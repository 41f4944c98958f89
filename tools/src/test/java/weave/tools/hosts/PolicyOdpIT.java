package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.InKernelLab;

/** Ingress policy for the frames that pass an Open vSwitch upcall. */
@InKernelLab
class PolicyOdpIT {
    private static final String ONLY_TCP =
            """
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata: {name: only-tcp}
            spec:
              podSelector: {}
              ingress: [{ports: [{protocol: TCP}]}]
            """;

    @RegisterExtension final Lab lab = new Lab();

    @Test
    void shouldDropTheFirstFrameWhenThereIsNoBridge() throws Exception {
        Host host = lab.host("one");
        Path file = Files.writeString(host.folder().resolve("policy.yaml"), ONLY_TCP);
        host.start("--datapath=odp", "--no-bridged-fastdp", "--no-dns", "--policy=" + file);
        Container client = lab.attached(host);
        Container server = lab.attached(host);

        client.namespace().run("ping", "-c3", "-W1", server.ip());
        FlowProbes.connect(client, server.ip(), server, 1);

        String echoes = server.namespace().run("nstat", "-asz", "IcmpInEchos").orFail();
        assertTrue(echoes.matches("(?s).*IcmpInEchos +0 .*"), echoes);

        assertEquals(200, host.http("POST", "/expose", "address=10.32.1.1/12").code());
        Box.awaitReaches(host.namespace(), server.ip(), Host.SOON);
    }
}
