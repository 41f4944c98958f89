package weave.tools.datapath.uplink;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import weave.kernel.link.Link;
import weave.kernel.link.LinkDetails;
import weave.kernel.uplink.Ethtool;
import weave.kernel.uplink.XdpFeatures;
import weave.xdp.port.XdpNic;

/**
 * An interface that AF_XDP sockets are bound to, as it is at the moment.
 *
 * @param xdp its queues and rings
 * @param isActive whether it has a carrier and is no standby member of a bond
 * @param isCard whether it is on the PCI bus, and no virtual device
 * @param hidesVlan whether it strips the tags of the uplink's VLAN before XDP programs see them
 * @param driver empty for a virtual device
 */
record UplinkNic(
        Link link, XdpNic xdp, boolean isActive, boolean isCard, boolean hidesVlan, String driver) {
    /** What netlink does not report is read from here. */
    static final Path SYSTEM = Path.of("/sys/class/net");

    static UplinkNic of(LinkDetails details, boolean isBelowVlan) {
        Link link = details.link();
        Path folder = SYSTEM.resolve(link.name());
        return new UplinkNic(
                link,
                new XdpNic(
                        link.name(),
                        link.index(),
                        queues(folder),
                        details.queuesMax(),
                        Ethtool.receiveRingSize(link.name())),
                link.hasCarrier() && !details.isStandby(),
                deviceProperty(folder, "subsystem").equals("pci"),
                isBelowVlan && Ethtool.stripsVlanTags(link.name()),
                deviceProperty(folder, "driver"));
    }

    /**
     * In copy mode the kernel completes them, except for virtio-net: AF_XDP builds its socket
     * buffers from pages, where Linux 6.12 skips the metadata.
     */
    boolean completesChecksums(UplinkMode mode) {
        return switch (mode) {
            case ZERO_COPY -> XdpFeatures.completesChecksums(link.index());
            case COPY -> !driver.equals("virtio_net");
            case GENERIC -> false;
        };
    }

    /** The remedy, if its driver refuses XDP because it keeps half of its channels for that. */
    Optional<String> channelAdvice() {
        if (!driver.equals("ena") && !driver.equals("gve")) {
            return Optional.empty();
        }
        int half = Ethtool.channelsMax(link.name()).orElse(xdp.queues()) / 2;
        if (half == 0) {
            return Optional.of(driver + " needs at least two channels for XDP");
        }
        String channels = driver.equals("gve") ? "rx " + half + " tx " + half : "combined " + half;
        return Optional.of(
                        driver
                                + " refuses XDP until its channels are halved: run ethtool -L "
                                + link.name()
                                + " "
                                + channels)
                .filter(_ -> xdp.queues() > half);
    }

    private static int queues(Path folder) {
        try (Stream<Path> queues = Files.list(folder.resolve("queues"))) {
            long count = queues.filter(q -> q.getFileName().toString().startsWith("rx-")).count();
            return Math.max(1, (int) count);
        } catch (IOException | UncheckedIOException e) {
            return 1;
        }
    }

    /** The name that a symbolic link of the device points to; empty for a virtual device. */
    private static String deviceProperty(Path folder, String name) {
        try {
            return folder.resolve("device").resolve(name).toRealPath().getFileName().toString();
        } catch (IOException virtual) {
            return "";
        }
    }
}
