package weave.tools.datapath;

import picocli.CommandLine.Option;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.FlagGroup;
import weave.tools.daemon.config.NodeConfig;

/** The flags about the fast datapath, as they were given; {@code null} if not. */
public final class DatapathOptions implements FlagGroup<DatapathSettings> {
    @Option(
            names = "--datapath",
            paramLabel = "<which>",
            description =
                    "Datapath that forwards traffic between hosts: auto (the best that the kernel"
                        + " supports), vxlan (kernel VXLAN with BPF), odp (Open vSwitch), xdp (user"
                        + " space with AF_XDP on a NIC), sleeve (user space with UDP sockets), or"
                        + " the name of an Open vSwitch datapath. [auto]")
    String datapath;

    @Option(
            names = "--uplink",
            paramLabel = "<interface>",
            description =
                    "NIC for --datapath=xdp. With --datapath=auto, selects xdp if the NIC supports"
                            + " AF_XDP zero copy. [for xdp: the interface of the default route]")
    String uplink;

    @Option(
            names = "--xdp-mode",
            paramLabel = "zero-copy|copy|generic",
            description =
                    "Force an AF_XDP mode: zero-copy (DMA by the NIC), copy (native XDP in the"
                            + " driver) or generic (no driver support needed). Packet loss is then"
                            + " reported but does not change the mode. [the best mode that loses no"
                            + " traffic]")
    String xdpMode;

    @Option(
            names = "--xdp-chunk-size",
            paramLabel = "2048|4096",
            description =
                    "Size of each AF_XDP buffer (UMEM chunk) in bytes. 2048 halves the memory for"
                        + " zero copy, but Intel's igb driver then truncates frames. [the size that"
                        + " is safe with every driver]")
    String xdpChunkSize;

    @Option(
            names = "--xdp-force",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Detach another program's XDP program from the uplink NIC.")
    boolean xdpForce;

    @Option(
            names = "--no-fastdp",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description =
                    "Disable the fast datapath (VXLAN); the same as --datapath=sleeve. With xdp,"
                            + " all traffic uses sleeve encapsulation.")
    Boolean noFastdp;

    @Option(
            names = "--no-bridged-fastdp",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description =
                    "Attach containers directly to the Open vSwitch datapath, without a Linux"
                            + " bridge, if the kernel supports it.")
    Boolean noBridgedFastdp;

    @Option(
            names = "--no-bypass",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description =
                    "Disable the bridge and netfilter bypass: all frames cross the bridge, and"
                        + " VXLAN packets traverse iptables, even if no filter rules are detected.")
    boolean noBypass;

    @Option(
            names = "--esp-rekey",
            paramLabel = "<time>",
            description =
                    "Rekey interval for IPsec ESP on the encrypted fast datapath, 10s to 24h. [1h]")
    String espRekey;

    @Override
    public DatapathSettings settings(NodeConfig node, Environment environment) {
        return DatapathArguments.datapath(this, node.bridge(), environment);
    }
}
