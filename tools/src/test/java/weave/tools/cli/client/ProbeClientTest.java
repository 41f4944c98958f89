package weave.tools.cli.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.tools.policy.TieredHost;
import weave.tools.policy.report.PolicyRoutes;
import weave.tools.support.http.EventStream;
import weave.tools.support.http.HttpAddress;
import weave.tools.support.http.HttpServer;
import weave.tools.support.http.Routes;

class ProbeClientTest {
    @Test
    void shouldBlameNoPolicyForIcmpWhenATierDeniesOnlyOnePort(@TempDir Path folder)
            throws IOException {
        String rules =
                """
                egress: [{name: all, action: Deny, to: [{networks: [203.0.113.0/24]}]},
                  {name: ssh, action: Deny, to: [{namespaces: {}}],
                   protocols: [{tcp: {destinationPort: {number: 22}}}]}]
                """;
        TieredHost host = new TieredHost().tier("Admin", "guard", rules);
        Routes routes = new Routes();
        PolicyRoutes.addTo(routes, host::state, host.names(), () -> "", new EventStream());
        HttpAddress address = new HttpAddress.Unix(folder.resolve("http"));
        EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
        try (HttpServer _ = HttpServer.listen(loop, address, routes)) {
            ProbeClient client = new ProbeClient(address);
            assertEquals(Optional.empty(), client.denial("web", "db", ""));
            assertTrue(client.denial("web", "db", "22").orElseThrow().contains("guard, rule ssh"));
            assertTrue(client.denial("web", "203.0.113.7", "").orElseThrow().contains("rule all"));
        } finally {
            loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        }
    }
}
