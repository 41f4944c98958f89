package weave.tools.hosts;

import java.util.List;
import org.junit.jupiter.api.Test;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** The bypass per connection without a kernel datapath. */
@Privileged
class ConnectionBypassSleeveIT extends ConnectionBypassCases {
    ConnectionBypassSleeveIT() {
        super("sleeve", "sleeve");
    }

    @Test
    @Soak
    void shouldKeepConnectionsWhenTheDaemonsAreKilledAndRestarted() {
        List<EchoClient> clients = connectAll();
        try (EchoClient local = connect(nodes.getFirst(), nodes.getFirst().server())) {
            nodes.forEach(node -> node.host().kill());
            try {
                local.assertEchoes();
                for (Node node : nodes) {
                    try (EchoClient client = connect(node, node.server())) {
                        client.assertEchoes();
                    }
                }
            } finally {
                startDaemons();
            }
            local.assertEchoes();
        }
        clients.forEach(EchoClient::assertEchoes);
    }
}
