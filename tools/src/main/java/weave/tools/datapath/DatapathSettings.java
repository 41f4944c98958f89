package weave.tools.datapath;

import java.time.Duration;
import java.util.Optional;
import weave.core.bulk.EncryptedDatapath;
import weave.tools.datapath.uplink.UplinkSettings;

/**
 * How frames are to be carried.
 *
 * @param choice of the operator
 * @param odpName of Open vSwitch's datapath
 * @param bridged whether containers are on a bridge where Open vSwitch could do without
 * @param bypass whether frames may pass the bridge by
 * @param directRouting whether packets to on-link neighbours may go without encapsulation
 * @param fastdp whether user space may carry VXLAN where no kernel does
 * @param encrypted what carries encrypted frames beside a kernel datapath
 * @param espRekey how old the keys get by which the kernel encrypts
 * @param connectionTableSize in entries
 * @param uplink by which user space may go past the kernel; empty if it may not
 */
public record DatapathSettings(
        Choice choice,
        String odpName,
        boolean bridged,
        boolean bypass,
        boolean directRouting,
        boolean fastdp,
        EncryptedDatapath encrypted,
        Duration espRekey,
        int connectionTableSize,
        Optional<UplinkSettings> uplink) {
    /** What carries frames besides sleeve. */
    public enum Choice {
        /** The best that the kernel has. */
        AUTO,

        /** VXLAN devices and BPF programs. */
        VXLAN,

        /** Open vSwitch's datapath. */
        ODP,

        /** Nothing: user space alone, which the uplink's queues serve. */
        XDP,

        /** Nothing: user space alone. */
        SLEEVE
    }
}
