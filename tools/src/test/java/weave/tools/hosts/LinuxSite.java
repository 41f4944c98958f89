package weave.tools.hosts;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import weave.testkit.NetworkNamespace;

/** The reference: a bridge and a VXLAN device on each host, and weaved's masquerading rules. */
final class LinuxSite extends HostSite {
    private final Map<Host, String> gateways = new HashMap<>();
    private int ports;

    /**
     * @param model whose addresses it takes
     */
    LinuxSite(Lab lab, HostSite model) {
        super(lab);
        gateways.put(one, model.gateway(model.one));
        gateways.put(two, model.gateway(model.two));
        createOverlay(one, two);
        createOverlay(two, one);
        populate();
    }

    private void createOverlay(Host host, Host other) {
        NetworkNamespace namespace = host.namespace();
        namespace.ip("link add weave address " + host.peerName() + " type bridge");
        namespace.ip("link add tunnel type vxlan id 1 dstport 4789 remote " + other.address());
        namespace.ip("link set tunnel mtu " + Lab.CONTAINER_MTU + " master weave up");
        namespace.ip("addr add " + gateway(host) + "/16 dev weave");
        namespace.ip("link set weave up");
        for (String border : List.of("! -s %1$s -d %1$s", "-s %1$s ! -d %1$s")) {
            String rule = "iptables -t nat -A POSTROUTING " + border + " -j MASQUERADE";
            namespace.run(rule.replace("%1$s", RANGE).split(" ")).orFail();
        }
    }

    @Override
    void plug(Host host, NetworkNamespace pod, String address) {
        String port = "port" + ++ports;
        NetworkNamespace.join(host.namespace(), port, pod, "eth0");
        host.namespace().ip("link set " + port + " mtu " + Lab.CONTAINER_MTU + " master weave");
        pod.ip("link set eth0 mtu " + Lab.CONTAINER_MTU);
        pod.ip("addr add " + address + "/16 dev eth0");
    }

    @Override
    String gateway(Host host) {
        return gateways.get(host);
    }

    @Override
    public void handOver() {}

    @Override
    public String toString() {
        return "Linux";
    }
}
