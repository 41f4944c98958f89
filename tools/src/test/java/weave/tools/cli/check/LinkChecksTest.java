package weave.tools.cli.check;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;

@Privileged
class LinkChecksTest {
    @Test
    void shouldNameEachLinkThatIsDown() throws Exception {
        try (NetworkNamespace host = NetworkNamespace.create("links")) {
            host.ip("link add weave type bridge");
            host.ip("link add vethwepl1 type veth peer name other");
            host.ip("link set vethwepl1 master weave");
            host.ip("link set vethwepl1 up");
            assertEquals(List.of("weave is down, and frames there are lost"), down(host));
            host.ip("link set weave up");
            assertEquals(List.of(), down(host));
            host.ip("link set vethwepl1 down");
            assertEquals(List.of("vethwepl1 is down, and frames there are lost"), down(host));
        }
    }

    private static List<String> down(NetworkNamespace host) throws Exception {
        return host.call(() -> LinkChecks.down("weave", 6783)).stream()
                .map(CheckLine::text)
                .toList();
    }
}
