package weave.bench.traffic;

import java.util.function.Function;
import weave.bench.carrier.Ends;

/**
 * A path whose far end may be on another machine. The near end opens all connections.
 *
 * @param far starts a responder at the far end
 * @param sampler called at the start and the end of the measured time, while traffic flows
 */
public record TrafficPath(
        Endpoint near, Function<Responder.Spec, Responder> far, Runnable sampler) {
    /** The path from the left namespace to the right one. */
    static TrafficPath of(Ends ends) {
        Endpoint right = new Endpoint(ends.right(), ends.rightIp(), ends.leftIp(), Ports.LOCAL);
        return new TrafficPath(
                new Endpoint(ends.left(), ends.leftIp(), ends.rightIp(), Ports.LOCAL),
                spec -> Responder.start(right, spec),
                () -> {});
    }

    /** Whether one TCP connection can be opened. */
    public boolean connects() {
        try (Responder _ = far.apply(Responder.Spec.of(Responder.Kind.TCP_SINK))) {
            return TcpStreams.connects(near);
        }
    }
}
