package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.IntStream;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;

/** An exposed dual-stack host between two containers and a router. */
final class GatewayHost {
    static final Addresses IPV4 = new Addresses("10.32.0.1", "10.32.0.8", "192.0.2.1");
    static final Addresses IPV6 = new Addresses("fd00::a20:1", "fd00::a20:8", "2001:db8::1");

    final Host host;

    /** Has 10.32.0.7 and fd00::a20:7. */
    final Box box;

    /** What the first container must reach. */
    record Addresses(String gateway, String neighbour, String router) {}

    GatewayHost(Lab lab) {
        host = lab.host("host");
        box = new Box(lab, "box");
        NetworkNamespace router = lab.namespace("router");
        NetworkNamespace.join(host.namespace(), "wan", router, "lan");
        router.ip("addr add 192.0.2.1/24 dev lan");
        router.ip("addr add 2001:db8::1/64 dev lan nodad");
        shell(
                """
                ip addr add 192.0.2.2/24 dev wan; ip addr add 2001:db8::2/64 dev wan nodad
                ip route add default via 192.0.2.1; ip route add default via 2001:db8::1
                sysctl -w net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1
                sysctl -w net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.default.rp_filter=0
                sysctl -w net.bridge.bridge-nf-call-ip6tables=1
                """);
        host.start("--ipv6-prefix=fd00::/64");
        host.weave("attach", "10.32.0.7/12", box.name()).orFail();
        host.weave("attach", "10.32.0.8/12", new Box(lab, "neighbour").name()).orFail();
        host.weave("expose", "10.32.0.1/12").orFail();
        for (Addresses family : List.of(IPV4, IPV6)) {
            box.namespace().ip("route add default via " + family.gateway());
            awaitWorks(family);
        }
    }

    String shell(String script) {
        return host.namespace().run("sh", "-ec", script).orFail();
    }

    /** Whether the container reaches DNS, the gateway, its neighbour and the router. */
    boolean works(Addresses family) {
        box.namespace().ip("neigh flush all");
        String query = "dig +tries=1 +time=1 nobody.weave.local @" + family.gateway();
        return box.namespace().run("sh", "-c", query + " && " + query + " +tcp").exit() == 0
                && box.reaches(family.gateway())
                && box.reaches(family.neighbour())
                && box.reaches(family.router());
    }

    void awaitWorks(Addresses family) {
        Await.until("traffic by " + family.gateway(), Host.SOON, () -> works(family));
    }

    /** The only line of {@code weave check} with a reason code, once it contains a text. */
    String awaitLine(String reason, String text) {
        Await.until(
                () -> text + " in " + host.get("/status"),
                Host.SOON,
                () -> messages(reason).stream().anyMatch(one -> one.contains(text)));
        List<String> lines =
                host.weave("check").stdout().lines().filter(one -> one.contains(reason)).toList();
        assertEquals(1, lines.size(), lines::toString);
        return lines.getFirst();
    }

    void awaitNone(String reason) {
        Await.until(
                () -> "the end of " + messages(reason),
                Host.SOON,
                () -> messages(reason).isEmpty());
    }

    private List<String> messages(String reason) {
        List<String> status = host.get("/status").lines().toList();
        return IntStream.range(1, status.size())
                .filter(at -> status.get(at).contains("Reason: " + reason))
                .mapToObj(at -> status.get(at - 1))
                .toList();
    }

    /** Runs the commands at the end of a line of {@code weave check}, as they are printed. */
    void runRemedy(String line) {
        assertTrue(line.contains(" run "), line);
        System.out.println(line);
        shell(line.substring(line.indexOf(" run ") + 5).replaceFirst(" \\[\\w+]$", ""));
    }
}
