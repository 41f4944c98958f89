package weave.xdp.port;

/**
 * A NIC that an uplink has sockets on: the uplink itself, or one below a VLAN or a bond.
 *
 * @param name for messages
 * @param index in the network namespace of the thread that opens the uplink
 * @param queues the current number of its receive queues
 * @param queuesMax the number of receive queues that it can be given
 * @param ringSize the number of descriptors in each of its receive rings; 0 if unknown
 */
public record XdpNic(String name, int index, int queues, int queuesMax, int ringSize) {}
