package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import weave.testkit.Privileged;

/** The bypass per connection with the VXLAN datapath, which needs no running daemon. */
@Privileged
class ConnectionBypassIT extends ConnectionBypassCases {
    ConnectionBypassIT() {
        super("vxlan", "fastdp");
    }

    @Test
    void shouldKeepEachConnectionOnItsPathWhenTheDaemonsAreKilledAndRestarted() {
        // The kernel forwards only to addresses that a daemon has learned.
        shouldReachTheBackendWhenNetfilterTranslatesTheAddress();
        List<EchoClient> direct = connectAll();
        try (EchoClient translated = connect(nodes.getFirst(), nodes.getLast().gateway())) {
            nodes.forEach(node -> node.host().pause());
            nodes.forEach(node -> node.host().kill());
            try {
                direct.forEach(EchoClient::assertEchoes);
                translated.assertEchoes();
                shouldHideConnectionsFromConntrackWhenTheyAreBetweenContainers();
                shouldReachTheBackendWhenNetfilterTranslatesTheAddress();
                shouldTranslateRepliesWhenATupleWasFirstUsedDirectly();
            } finally {
                startDaemons();
            }
            translated.assertEchoes();
        }
        for (EchoClient client : direct) {
            client.assertEchoes();
            assertEquals(List.of(), tracked(client));
        }
    }
}
