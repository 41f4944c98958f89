package weave.tools.workload.addressing;

import java.net.InetAddress;
import java.util.List;

/** Where this host's DNS server answers containers. */
public interface DnsListeners {
    /** The addresses whose port 53 it has now, without loopback and link-local ones. May block. */
    List<InetAddress> addresses();

    /** Sets the one listener for sockets that are opened or closed. It must not block. */
    void onChange(Runnable listener);
}
