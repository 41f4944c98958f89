package weave.kernel.xfrm;

import java.net.InetAddress;
import java.net.ProtocolFamily;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import weave.core.fastdp.EspException;

/**
 * The packet filter's rules for encrypted VXLAN. They give outgoing packets that are to be
 * encrypted {@link weave.core.fastdp.EspKernel#MARK}, by which the IPsec policies find them, and
 * drop packets that leave or arrive in clear nevertheless. Used by one thread.
 */
public interface EspRules {
    /**
     * Two sockets between which nothing may go in clear.
     *
     * @param localIp IPv4 or IPv6
     * @param remoteIp of the same family
     * @param udpPort the UDP port of VXLAN
     * @param inboundSpis the SPIs of the security associations by which the other side may send
     */
    record Flow(
            InetAddress localIp, InetAddress remoteIp, int udpPort, List<Integer> inboundSpis) {}

    /**
     * Makes the rules for these flows, which are all of one family. Rules of the other family and
     * of predecessors stay.
     *
     * @throws EspException if they cannot be made
     */
    void set(ProtocolFamily family, Collection<Flow> flows) throws EspException;

    /** Removes the rules that predecessors have left, except those that the flows need. */
    void dropPredecessors();

    /** Checks the rules, and repairs what others have changed. */
    void look();

    /** Why a family's rules could not be restored at the last attempt. Any thread may ask. */
    Optional<String> trouble(ProtocolFamily family);
}
