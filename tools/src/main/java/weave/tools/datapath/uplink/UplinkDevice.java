package weave.tools.datapath.uplink;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import weave.kernel.link.Link;
import weave.kernel.link.LinkDetails;
import weave.kernel.link.Links;
import weave.kernel.uplink.DeviceGraph;
import weave.kernel.uplink.UplinkResolver;
import weave.tools.support.HostException;
import weave.xdp.port.XdpNic;

/** An interface that may become the uplink and the devices below it, as they are at the moment. */
public final class UplinkDevice {
    private static final String ETHERNET = "1";
    private static final String LOOPBACK = "772";
    private static final int LOOPBACK_INDEX = 1;

    /** Behind these there is a program of this host, or another tunnel. */
    private static final Set<String> VIRTUAL = Set.of("tun", "vxlan");

    private final Link link;
    private final DeviceStack stack;

    UplinkDevice(Link link, DeviceStack stack) {
        this.link = link;
        this.stack = stack;
    }

    /**
     * Looks for the one that is wanted.
     *
     * @param bridge the overlay's own, which cannot be it
     * @throws HostException if there is none that could be used
     */
    public static UplinkDevice find(Optional<String> name, String bridge) {
        try (Links links = new Links()) {
            Link link =
                    name.map(n -> named(links, n, bridge)).orElseGet(() -> ofDefaultRoute(links));
            if (link.name().equals(bridge)) {
                throw refused(link, "it is the overlay's own bridge; want a NIC");
            }
            return of(links, link);
        }
    }

    /**
     * The one of that name as it is now; empty if there is none, or it is down.
     *
     * @throws HostException if it could not be used any more
     */
    static Optional<UplinkDevice> look(String name) {
        try (Links links = new Links()) {
            return links.byName(name)
                    .filter(link -> link.isUp() && link.hasCarrier())
                    .map(link -> of(links, link));
        }
    }

    private static Link named(Links links, String name, String bridge) {
        return links.byName(name)
                .orElseThrow(() -> {
                    String others = others(links, bridge);
                    return new HostException(
                            "--uplink: there is no interface "
                                    + name
                                    + (others.isEmpty()
                                            ? ""
                                            : "; available interfaces: " + others));
                });
    }

    /** Those that may lead to other hosts: not the loopback, nor what is the overlay's. */
    private static String others(Links links, String bridge) {
        int bridgeIndex = links.byName(bridge).map(Link::index).orElse(-1);
        return links.all().stream()
                .filter(link -> link.mac() != 0 && !VIRTUAL.contains(link.kind()))
                .filter(link -> link.index() != bridgeIndex && link.masterIndex() != bridgeIndex)
                .map(Link::name)
                .collect(Collectors.joining(", "));
    }

    /** IPv4's default route takes precedence over IPv6's. One with several next hops names none. */
    private static Link ofDefaultRoute(Links links) {
        try (UplinkResolver resolver = new UplinkResolver()) {
            return resolver.defaultRoutes(DeviceGraph.of(links)).stream()
                    .filter(paths ->
                            paths.stream().anyMatch(path -> path.link().index() != LOOPBACK_INDEX))
                    .findFirst()
                    .filter(paths -> paths.size() == 1)
                    .map(paths -> paths.getFirst().link())
                    .orElseThrow(() ->
                            new HostException(
                                    "--datapath=xdp: there is no default route with a single next"
                                            + " hop to select the uplink from; set"
                                            + " --uplink=<interface>"));
        }
    }

    private static UplinkDevice of(Links links, Link link) {
        Path folder = UplinkNic.SYSTEM.resolve(link.name());
        String type;
        try {
            type = Files.readString(folder.resolve("type")).strip();
        } catch (IOException e) {
            throw refused(
                    link,
                    "cannot read " + folder + ": is /sys mounted for this network namespace?");
        }
        if (type.equals(LOOPBACK)) {
            throw refused(
                    link,
                    "it is the loopback interface; want an interface that reaches other hosts");
        }
        if (!type.equals(ETHERNET) || link.mac() == 0) {
            throw refused(link, "it is not an Ethernet interface; want a NIC");
        }
        LinkDetails details =
                links.details(link.index()).orElseThrow(() -> refused(link, "it no longer exists"));
        return new UplinkDevice(link, DeviceStack.below(links, details));
    }

    private static HostException refused(Link link, String reason) {
        return new HostException("--uplink=" + link.name() + ": " + reason);
    }

    public String name() {
        return link.name();
    }

    Link link() {
        return link;
    }

    DeviceStack stack() {
        return stack;
    }

    /** Whether all its NICs are on the PCI bus, and no virtual devices. */
    public boolean isCard() {
        return stack.nics().stream().allMatch(UplinkNic::isCard);
    }

    /** Whether all its NICs complete the checksums that a frame's metadata asks for. */
    boolean completesChecksums(UplinkMode mode) {
        return stack.nics().stream().allMatch(nic -> nic.completesChecksums(mode));
    }

    /** The {@link UplinkNic#channelAdvice} of its NICs, each after a semicolon. */
    String channelAdvice() {
        return stack.nics().stream()
                .flatMap(nic -> nic.channelAdvice().stream())
                .map(advice -> "; " + advice)
                .collect(Collectors.joining());
    }

    /**
     * Why AF_XDP cannot be used; empty if it can. Generic mode, if the operator forces it, works on
     * a stacked device itself.
     */
    public String obstacle(UplinkSettings settings) {
        return settings.mode().equals(Optional.of(UplinkMode.GENERIC)) ? "" : stack.obstacle();
    }

    /** The NICs to open sockets on. Some drivers refuse while they are down. */
    List<XdpNic> nics() {
        boolean isAnyUp = stack.nics().stream().anyMatch(nic -> nic.link().isUp());
        return stack.nics().stream()
                .filter(nic -> nic.link().isUp() || !isAnyUp)
                .map(UplinkNic::xdp)
                .toList();
    }

    /** The indices of the NICs that carry traffic. */
    List<Integer> active() {
        return stack.nics().stream()
                .filter(nic -> nic.isActive() || stack.bond() == 0)
                .map(nic -> nic.link().index())
                .toList();
    }

    /** The greatest MTU of its NICs, which limits the frames that arrive. */
    int mtu() {
        return stack.nics().stream().mapToInt(nic -> nic.link().mtu()).max().orElseThrow();
    }

    /** The number of queues that each of its NICs has at least. */
    int queues() {
        return nics().stream().mapToInt(XdpNic::queues).min().orElseThrow();
    }

    /** Whether sockets that were opened for {@code opened} still serve this one. */
    boolean isServedAs(UplinkDevice opened) {
        List<XdpNic> present = stack.nics().stream().map(UplinkNic::xdp).toList();
        return link.index() == opened.link.index()
                && mtu() <= opened.mtu()
                && opened.nics().containsAll(nics())
                && present.containsAll(opened.nics());
    }
}
