package weave.tools.equivalence;

import java.net.InetSocketAddress;
import java.util.Map;
import java.util.SortedMap;
import weave.testkit.NetworkNamespace;

/**
 * A network of two nodes on which a {@link Workload} runs. The first node has the pods {@code
 * near}, {@code hog}, {@code router} and {@code local}, the second {@code far} and {@code remote}.
 * {@code laptop} is behind the router, outside the pods' subnet.
 */
public interface Site {
    /** The port of all servers. */
    int PORT = 8080;

    /** A second port of {@code remote}, which {@link Filter}s reject. */
    int FILTERED_PORT = 8081;

    /** The port of all services. */
    int SERVICE_PORT = 80;

    /** What an operator's rule on the second node rejects, beside {@link #FILTERED_PORT}. */
    enum Filter {
        NONE,
        BY_ADDRESS,
        BY_PORT;

        /** The input of {@code nft} that replaces the operator's table. */
        public String script(String address) {
            String condition = this == BY_ADDRESS ? "ip daddr " + address : "";
            String table =
                    """
                    table ip operator {
                      chain forward {
                        type filter hook forward priority -5;
                        %s tcp dport %d reject with tcp reset
                      }
                    }
                    """
                            .formatted(condition, FILTERED_PORT);
            return "add table ip operator; delete table ip operator\n"
                    + (this == NONE ? "" : table);
        }
    }

    /** The state of an endpoint. */
    enum State {
        READY,
        DRAINING
    }

    /** Of a pod, {@code laptop}, {@code node1} or {@code node2}. */
    NetworkNamespace namespace(String name);

    /** The IPv4 address of one of these. */
    String address(String name);

    /**
     * The IPv4 address of a service: {@code plain} and {@code sticky}, which kube-proxy always
     * serves, lead to {@code remote}; {@code empty} has no endpoints; {@code moving} has those of
     * {@link #setEndpoints}.
     */
    InetSocketAddress service(String name);

    /**
     * Further addresses by which pods reach {@code remote}, such as NodePorts, by a description.
     */
    SortedMap<String, InetSocketAddress> otherRoutes();

    /** Replaces the endpoints of {@code moving}, by their pods; may take effect later. */
    void setEndpoints(Map<String, State> endpoints);

    /** Replaces the operator's rule; may take effect later. */
    void setFilter(Filter filter);

    /** Replaces the daemons, if the site has any. */
    void handOver();
}
