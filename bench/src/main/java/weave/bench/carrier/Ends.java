package weave.bench.carrier;

import java.time.Duration;
import java.util.List;
import weave.bench.lab.Lab;
import weave.bench.lab.Namespace;
import weave.bench.lab.Patience;
import weave.bench.lab.Side;

/**
 * The two network namespaces between which traffic is sent, and their addresses.
 *
 * @param services the service ports through which the left end also reaches the right one
 */
public record Ends(
        Namespace left,
        Namespace right,
        String leftIp,
        String rightIp,
        List<ServicePort> services) {
    public Ends(Namespace left, Namespace right, String leftIp, String rightIp) {
        this(left, right, leftIp, rightIp, List.of());
    }

    public Ends withServices(List<ServicePort> ports) {
        return new Ends(left, right, leftIp, rightIp, ports);
    }

    /** Returns the ends for traffic between the two containers. */
    public static Ends containers(Lab lab) {
        return new Ends(
                lab.container(Side.LEFT),
                lab.container(Side.RIGHT),
                Lab.containerIp(Side.LEFT),
                Lab.containerIp(Side.RIGHT));
    }

    /**
     * Returns the ends for traffic between the hosts themselves. They have the containers'
     * addresses, and there is no bridge and no container.
     */
    public static Ends hosts(Lab lab) {
        return new Ends(
                lab.host(Side.LEFT),
                lab.host(Side.RIGHT),
                Lab.containerIp(Side.LEFT),
                Lab.containerIp(Side.RIGHT));
    }

    /** Waits until an echo request is answered. */
    public void awaitReply(String carrier, Duration atMost) {
        Patience.until(
                atMost,
                () -> carrier + ": no traffic within " + atMost.toSeconds() + " s",
                this::isAnswered);
    }

    /** Whether one echo request is answered within a second. */
    public boolean isAnswered() {
        return left.run("ping", "-n", "-c", "1", "-W", "1", rightIp).exit() == 0;
    }
}
