package weave.tools.cli.check;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import weave.core.fastdp.FastMtu;
import weave.kernel.link.Link;
import weave.linux.LinuxException;
import weave.tools.host.monitor.HostSnapshot;
import weave.tools.host.monitor.HostState;
import weave.tools.mesh.diagnosis.MtuAdvice;
import weave.tools.mtu.UplinkMtu;

/**
 * Whether the underlay's interfaces carry the containers' full packets on the fast datapath.
 *
 * @param neighbours the addresses of the connected peers
 * @param isEncrypted true also if that is unknown
 * @param needsIpv6 whether containers get IPv6 addresses
 * @param isAutomatic whether the daemon has {@code --mtu=auto}
 */
record MtuChecks(
        List<InetAddress> neighbours, boolean isEncrypted, boolean needsIpv6, boolean isAutomatic) {
    /** What is assumed while no daemon answers. */
    static final MtuChecks UNKNOWN = new MtuChecks(List.of(), true, false, false);

    private static final String SUBJECT = "MTU";

    /** Of the interfaces that lead to neighbours; without any, of all that could. */
    List<CheckLine> of(String bridge) {
        try {
            HostSnapshot host = HostState.KERNEL.snapshot();
            List<UplinkMtu> used =
                    UplinkMtu.towards(neighbours, host, bridge).values().stream()
                            .distinct()
                            .toList();
            int containerMtu = host.link(bridge).map(Link::mtu).orElse(FastMtu.DEFAULT);
            List<UplinkMtu> uplinks = used.isEmpty() ? UplinkMtu.candidates(host, bridge) : used;
            List<CheckLine> lines = new ArrayList<>(lines(uplinks, containerMtu));
            UplinkMtu.widest(used)
                    .or(() -> UplinkMtu.ofDefaultRoute(host, bridge))
                    .flatMap(uplink -> gain(uplink, containerMtu))
                    .ifPresent(lines::add);
            return lines;
        } catch (LinuxException refused) {
            return List.of(CheckLine.warn(SUBJECT, refused.getMessage(), "run weave as root"));
        }
    }

    Optional<CheckLine> gain(UplinkMtu uplink, int containerMtu) {
        if (isAutomatic || uplink.containerMtu() <= containerMtu) {
            return Optional.empty();
        }
        String text =
                "--mtu=auto would raise the containers' MTU from "
                        + containerMtu
                        + " to "
                        + uplink.containerMtu()
                        + ", unless a peer runs Weave Net or weaved up to 0.2.0";
        return Optional.of(CheckLine.ok(SUBJECT, text));
    }

    /** All lines have the same advice, which suits the narrowest interface. */
    List<CheckLine> lines(List<UplinkMtu> uplinks, int containerMtu) {
        if (uplinks.isEmpty()) {
            String text = "no interface with an IP address is up";
            return List.of(CheckLine.warn(SUBJECT, text, "bring one up"));
        }
        int fitting =
                uplinks.stream()
                        .mapToInt(one -> FastMtu.advised(one.mtu(), isEncrypted, one.isIpv6()))
                        .min()
                        .orElseThrow();
        return uplinks.stream().map(one -> line(one, containerMtu, fitting)).toList();
    }

    private CheckLine line(UplinkMtu uplink, int containerMtu, int fitting) {
        String text = uplink.name() + " " + uplink.mtu();
        int needed = FastMtu.underlay(containerMtu, isEncrypted, uplink.isIpv6());
        return isAutomatic || uplink.mtu() >= needed
                ? CheckLine.ok(SUBJECT, text)
                : CheckLine.warn(
                        SUBJECT,
                        text
                                + " is too small: full packets of "
                                + containerMtu
                                + " bytes do not fit",
                        MtuAdvice.remedy(fitting, needed, needsIpv6));
    }
}
