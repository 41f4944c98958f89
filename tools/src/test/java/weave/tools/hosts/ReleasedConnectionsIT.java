package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Privileged;
import weave.testkit.Soak;
import weave.tools.equivalence.Server;
import weave.tools.equivalence.Session;
import weave.tools.equivalence.Session.Transport;
import weave.tools.equivalence.Site;

/** Direct, translated and kube-proxy's connections through an upgrade and a rollback. */
@Soak
@Privileged
@Tag("released")
@Tag("later")
class ReleasedConnectionsIT {
    @RegisterExtension final Lab lab = Lab.vxlan();

    private final Map<Session, String> sessions = new LinkedHashMap<>();

    @AfterEach
    void close() {
        sessions.keySet().forEach(Session::close);
    }

    @Test
    void shouldKeepEveryConnectionWhenTheDaemonsAreUpgradedAndRolledBack() throws Exception {
        try (WeavedSite site = new WeavedSite(lab, Host.releasedWeaved());
                Server _ = new Server("remote", site.namespace("remote"), Site.PORT)) {
            List<Session> direct = new ArrayList<>();
            for (String program : List.of(Host.WEAVED, Host.releasedWeaved(), Host.WEAVED)) {
                direct.add(EquivalenceIT.connectDirectly(site, site.service("plain")));
                sessions.put(direct.getLast(), direct.getLast().call());
                openMore(site);

                site.hosts().forEach(host -> site.handOver(host.by(program)));

                sessions.forEach((session, first) -> assertEquals(first, session.call(), program));
                EquivalenceIT.assertDirect(site, direct);
            }
        }
    }

    private void openMore(WeavedSite site) {
        var pod = new InetSocketAddress(InetAddress.ofLiteral(site.address("remote")), Site.PORT);
        for (InetSocketAddress target :
                List.of(pod, site.service("plain"), site.service("sticky"))) {
            for (String client : List.of("near", "far")) {
                for (Transport transport : Transport.values()) {
                    Session session = Session.open(site.namespace(client), transport, target);
                    sessions.put(session, session.call());
                    assertTrue(sessions.get(session).startsWith("remote"), sessions.get(session));
                }
            }
        }
    }
}
