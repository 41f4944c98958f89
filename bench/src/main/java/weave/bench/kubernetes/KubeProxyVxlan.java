package weave.bench.kubernetes;

import java.util.List;
import weave.bench.carrier.Carrier;
import weave.bench.carrier.Ends;
import weave.bench.carrier.KernelVxlan;
import weave.bench.lab.Lab;
import weave.bench.lab.Side;

/** A VXLAN device and a bridge, on nodes where kube-proxy's iptables rules translate services. */
public final class KubeProxyVxlan implements Carrier {
    private final String name;
    private final Services services;
    private Lab lab;

    public KubeProxyVxlan(String name, Services services) {
        this.name = name;
        this.services = services;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public List<String> programs() {
        return NodeRules.PROGRAMS;
    }

    @Override
    public List<String> versionCommand() {
        return List.of(NodeRules.IPTABLES, "--version");
    }

    @Override
    public Ends up(Lab lab) {
        this.lab = lab;
        NodeRules.install(lab, services);
        new KernelVxlan().up(lab);
        for (Side side : Side.values()) {
            lab.host(side).ip("addr add " + Pods.gatewayCidr(side) + " dev " + Lab.BRIDGE);
        }
        return Pods.route(lab, services);
    }

    @Override
    public void verifyPath() {
        ConntrackLimit.check(lab);
    }
}
