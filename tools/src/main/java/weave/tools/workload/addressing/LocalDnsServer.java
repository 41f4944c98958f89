package weave.tools.workload.addressing;

import java.net.InetAddress;

/** This host's DNS server, as the name server of containers. Its methods may block briefly. */
public interface LocalDnsServer {
    /** Returns when the server listens on the addresses that the bridge has now, where it can. */
    void addressesChanged();

    /**
     * Its address, or a wildcard if that is any exposed address of the wildcard's families.
     *
     * @throws AttachException if containers cannot use the server
     */
    InetAddress nameserver();

    /**
     * @throws AttachException if the server failed to listen on this address
     */
    void requireListening(InetAddress address);

    /** With its final dot. */
    String domain();
}
