package weave.tools.hosts;

import java.util.stream.Stream;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;

/** Two hosts with direct routing and a container each, on a switch whose iptables see IPv4. */
final class DirectHosts {
    static final String FLAG = "--direct-routing";

    final Host one;
    final Host two;
    final NetworkNamespace hub;
    final Container left;
    final Container right;

    DirectHosts(Lab lab, String... flags) {
        one = lab.host("one");
        two = lab.host("two");
        hub = lab.network(Lab.ETHERNET_MTU, one, two);
        shell(hub, "sysctl -qw net.bridge.bridge-nf-call-iptables=1");
        String[] all =
                Stream.concat(Stream.of(FLAG, "--peers=" + one.address()), Stream.of(flags))
                        .toArray(String[]::new);
        one.start(all);
        two.start(all);
        left = lab.attached(one);
        right = lab.attached(two);
    }

    /** Removes the switch's rules, and waits until packets cross it without encapsulation. */
    void awaitDirect() {
        shell(hub, "iptables -F FORWARD");
        one.awaitCarriedBy("direct", two);
        awaitRouted(left, right);
    }

    /** Waits until the switch sees an echo request and its reply with the containers' addresses. */
    void awaitRouted(Container from, Container to) {
        Await.until(
                "a ping is routed directly",
                Host.SOON,
                () -> countOnSwitch("-p icmp", () -> from.reaches(to)) == 2);
    }

    /** The packets with a container's source address and this match that cross the switch. */
    long countOnSwitch(String match, Runnable traffic) {
        shell(hub, "iptables -I FORWARD -s 10.32.0.0/12 " + match);
        traffic.run();
        String rule = shell(hub, "iptables -nvxL FORWARD 1 && iptables -D FORWARD 1").strip();
        return Long.parseLong(rule.substring(0, rule.indexOf(' ')));
    }

    void dropOnSwitch(String match) {
        shell(hub, "iptables -A FORWARD " + match + " -j DROP");
    }

    static void awaitStatus(Host host, String text) {
        Await.until(
                () -> text + " in " + host.get("/status/connections"),
                Host.SOON,
                () -> host.get("/status/connections").contains(text));
    }

    static double routedBytes(Host host, String direction) {
        return host.metric("weave_direct_routing_bytes_total{direction=\"" + direction + "\"}");
    }

    static String shell(NetworkNamespace namespace, String command) {
        return namespace.run("sh", "-c", command).orFail();
    }
}
