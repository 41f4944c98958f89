package weave.bench.kubernetes;

import weave.bench.carrier.Ends;
import weave.bench.lab.Lab;
import weave.bench.lab.Side;

/** Gives a lab's containers the routes and settings with which they reach services. */
final class Pods {
    private Pods() {}

    /** The address that a host's bridge needs as its container's gateway. */
    static String gatewayCidr(Side side) {
        return gatewayIp(side) + "/12";
    }

    private static String gatewayIp(Side side) {
        return "10.32.1." + side.number();
    }

    /** Adds the default routes, and returns the ends for traffic to the services. */
    static Ends route(Lab lab, Services services) {
        for (Side side : Side.values()) {
            lab.container(side).ip("route replace default via " + gatewayIp(side));
        }
        // A connect that gets no response then fails after seconds instead of minutes.
        lab.container(Side.LEFT).output("sysctl", "-qw", "net.ipv4.tcp_syn_retries=1");
        return Ends.containers(lab).withServices(services.ports());
    }
}
