package weave.bench.kubernetes;

import java.util.List;
import java.util.stream.IntStream;
import weave.bench.carrier.ServicePort;
import weave.bench.lab.Lab;
import weave.bench.lab.Side;
import weave.bench.traffic.ServiceProbe;

/** The ClusterIP services of a lab's cluster. The right container is the backend of all. */
public record Services(List<Service> all) {
    static final String NAMESPACE = "default";
    static final String BACKEND_IP = Lab.containerIp(Side.RIGHT);

    private static final int HTTP_PORT = 80;
    private static final int ADDRESSES_PER_SUBNET = 250;

    /** A service. All its ports have the same address. */
    public record Service(String name, List<ServicePort> ports) {
        String clusterIp() {
            return ports.getFirst().ip();
        }
    }

    /** Returns services with one port each, spread evenly over the backend's ports. */
    public static Services of(int count) {
        return new Services(
                IntStream.range(0, count)
                        .mapToObj(i -> new Service(name(i), List.of(port(i, HTTP_PORT, i))))
                        .toList());
    }

    /**
     * Returns one service with a port for each of the backend's. With a single port, connections
     * would reuse tuples within seconds, which is cheaper than tracking new ones.
     */
    public static Services single() {
        List<ServicePort> ports =
                IntStream.range(0, ServiceProbe.BACKEND_PORTS)
                        .mapToObj(i -> port(0, HTTP_PORT + i, i))
                        .toList();
        return new Services(List.of(new Service(name(0), ports)));
    }

    private static String name(int index) {
        return "service-" + index;
    }

    private static ServicePort port(int service, int port, int backendIndex) {
        return new ServicePort(
                "10.96."
                        + (1 + service / ADDRESSES_PER_SUBNET)
                        + "."
                        + (1 + service % ADDRESSES_PER_SUBNET),
                port,
                ServiceProbe.FIRST_BACKEND_PORT + backendIndex % ServiceProbe.BACKEND_PORTS);
    }

    /** The name that links a port of a Service to that of its EndpointSlice. */
    static String portName(ServicePort port) {
        return "tcp-" + port.port();
    }

    List<ServicePort> ports() {
        return all.stream().flatMap(service -> service.ports().stream()).toList();
    }
}
