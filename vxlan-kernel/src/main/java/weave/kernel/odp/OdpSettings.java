package weave.kernel.odp;

import java.util.Optional;
import weave.core.fastdp.FastMtu;
import weave.core.tuning.Dscp;

/**
 * The settings of a datapath.
 *
 * @param datapath the name of the datapath, and of its own link
 * @param userSpaceLink the link to user space
 * @param bridgeLink the one link behind which the containers are, through a bridge; without it,
 *     every other link on the datapath is a container's, and its own link is one of them
 * @param mtu the MTU of the datapath in bytes
 * @param dscp the DSCP of outer headers; flows do not match on IP, so they cannot inherit it
 * @param hasPassword whether only neighbours may send VXLAN, and encrypted ones only in ESP
 */
public record OdpSettings(
        String datapath,
        String userSpaceLink,
        Optional<String> bridgeLink,
        int mtu,
        Dscp dscp,
        boolean hasPassword) {
    /** The largest MTU that the datapath may get later, because an automatic one can rise. */
    int mtuMax() {
        return Math.max(mtu, FastMtu.JUMBO_MAX);
    }
}
