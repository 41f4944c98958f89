package weave.kernel.vxlan.device;

import weave.core.tuning.Dscp;

/**
 * The names and numbers that a VXLAN datapath is made with.
 *
 * @param self our own peer name, which is also the MAC address of the devices
 * @param bridge the bridge that the containers are on
 * @param bridgeTap the TAP device by which the bridge's frames reach user space
 * @param upcallTap the name of the TAP device to be made for upcalls, at most 15 bytes
 * @param udpPort the port on which we receive VXLAN from peers that have dialled us
 * @param dscp the DSCP of outer headers
 * @param directRouting whether {@code DirectRouting} is enabled
 * @param hasPassword whether only neighbours may send VXLAN; see {@code SenderCheck}
 */
public record VxlanConfig(
        long self,
        String bridge,
        String bridgeTap,
        String upcallTap,
        int udpPort,
        Dscp dscp,
        boolean directRouting,
        boolean hasPassword) {
    /** With the default DSCP, and without direct routing or a password. */
    public VxlanConfig(long self, String bridge, String bridgeTap, String upcallTap, int udpPort) {
        this(self, bridge, bridgeTap, upcallTap, udpPort, Dscp.AUTO, false, false);
    }
}
