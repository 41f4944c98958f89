package weave.tools.host.firewall;

import io.netty.util.NetUtil;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import weave.core.fastdp.EspKernel;
import weave.kernel.xfrm.EspRules.Flow;

/**
 * The rules of {@link EspRuleSet} for a host without iptables. The chains have the priorities of
 * iptables' mangle and filter tables, so a predecessor's rules of either kind work with them.
 */
final class NftEspRules {
    private static final String MARK_IN = "mark-in";
    private static final String MARK_OUT = "mark-out";
    private static final String DROP_IN = "drop-in";
    private static final String MARKING = " meta mark set meta mark | " + EspKernel.MARK;
    private static final String MARKED = "meta mark & %1$s == %1$s".formatted(EspKernel.MARK);
    private static final String UNMARKED = "meta mark & " + EspKernel.MARK + " == 0";

    /**
     * True for every packet; makes the kernel reassemble fragments first, as in {@link EspRuleSet}.
     */
    private static final String REASSEMBLED = " ct state invalid,new,related,established,untracked";

    private NftEspRules() {}

    /**
     * @param left the listing of a predecessor's table, whose rules stay; may be empty
     */
    static NftTable table(IpFamily family, String bridge, Collection<Flow> flows, String left) {
        String ip = family.keyword();
        boolean isIpv6 = family == IpFamily.IPV6;
        List<String> markIn = new ArrayList<>(NftTable.rulesIn(left, MARK_IN));
        List<String> markOut = new ArrayList<>(NftTable.rulesIn(left, MARK_OUT));
        List<String> dropIn = new ArrayList<>(NftTable.rulesIn(left, DROP_IN));
        for (Flow flow : flows) {
            String remote = NetUtil.toAddressString(flow.remoteIp());
            String esp =
                    ip
                            + " saddr "
                            + remote
                            + " "
                            + ip
                            + " daddr "
                            + NetUtil.toAddressString(flow.localIp())
                            + " esp spi ";
            for (int spi : flow.inboundSpis()) {
                markIn.add(esp + Integer.toUnsignedString(spi) + MARKING);
            }
            String vxlan = remote + " udp dport " + flow.udpPort();
            markOut.add(ip + " daddr " + vxlan + " " + UNMARKED + " drop");
            dropIn.add(
                    ip
                            + " saddr "
                            + vxlan
                            + " "
                            + UNMARKED
                            + (isIpv6 ? REASSEMBLED : "")
                            + " drop");
        }
        flows.stream()
                .map(flow -> "udp dport " + flow.udpPort() + " " + MARKED)
                .forEach(marked -> dropIn.add(marked + " meta ipsec missing drop"));
        String protocol = isIpv6 ? "meta l4proto" : "ip protocol";
        String inClear = protocol + " != 50 " + MARKED + " rt ipsec missing drop";
        return new NftTable(NftTable.Kind.ESP, family, bridge)
                .chain(MARK_IN, "filter hook input priority -150", markIn)
                // A route chain repeats the policy lookup when a predecessor's rule sets the mark.
                .chain(MARK_OUT, "route hook output priority -150", markOut)
                .chain(DROP_IN, "filter hook input priority 0", dropIn)
                .chain("drop-out", "filter hook output priority 0", List.of(inClear));
    }
}
