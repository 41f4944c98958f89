package weave.core.dataplane;

import java.net.InetAddress;
import java.nio.file.Path;
import weave.core.fastdp.VxlanLayout;
import weave.core.peer.PeerName;
import weave.core.tuning.IdleMode;
import weave.core.tuning.ThreadingMode;
import weave.core.tuning.Tuning;

/**
 * The settings of a dataplane.
 *
 * @param self our own name
 * @param host the address that the outer sockets are bound to, {@code null} or a wildcard for any
 *     of both families
 * @param port UDP, 1 to 65535
 * @param takesVxlan whether user space receives VXLAN, at the port after {@code port}. Then there
 *     is no kernel datapath, and {@code port} is below 65535
 * @param localMtu of the containers on the local bridge, in bytes
 * @param countersFile where the counters are mapped; replaced if it exists
 * @param timeScale divides every timer of the protocol; 1 but in tests
 */
public record DataplaneConfig(
        PeerName self,
        InetAddress host,
        int port,
        boolean takesVxlan,
        int localMtu,
        Path countersFile,
        Tuning tuning,
        int timeScale) {
    /** The port at which the kernel or user space receives VXLAN. */
    int vxlanPort() {
        return port + VxlanLayout.PORT_OFFSET;
    }

    /**
     * The same with threads that are possible. Ingress has no fixed thread if threads go by load,
     * so nobody could wake it who hands datagrams to it, as queues do where a card or a socket
     * deals them out; and agents that never sleep take a processor each whatever the load is.
     */
    DataplaneConfig settled(int queues, boolean hasUplink) {
        boolean handsOver = queues > 1 && (hasUplink || takesVxlan);
        if (tuning.threads() != ThreadingMode.ADAPTIVE
                || tuning.idle() == IdleMode.BLOCK && !handsOver) {
            return this;
        }
        return new DataplaneConfig(
                self,
                host,
                port,
                takesVxlan,
                localMtu,
                countersFile,
                tuning.withThreads(ThreadingMode.DEDICATED),
                timeScale);
    }
}
