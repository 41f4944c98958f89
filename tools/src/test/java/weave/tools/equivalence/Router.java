package weave.tools.equivalence;

import weave.testkit.NetworkNamespace;

/** A VPN gateway in a pod, which routes a client into the network without NAT. */
public final class Router {
    public static final String CLIENT = "100.64.0.2";
    public static final String SUBNET = "100.64.0.0/24";

    private Router() {}

    public static void connect(NetworkNamespace router, NetworkNamespace client) {
        NetworkNamespace.join(router, "tun0", client, "eth0");
        router.ip("link set tun0 mtu 1376");
        router.ip("addr add 100.64.0.1/24 dev tun0");
        router.run("sysctl", "-w", "net.ipv4.ip_forward=1").orFail();
        client.ip("link set eth0 mtu 1376");
        client.ip("addr add " + CLIENT + "/24 dev eth0");
        client.ip("route add default via 100.64.0.1");
    }
}
