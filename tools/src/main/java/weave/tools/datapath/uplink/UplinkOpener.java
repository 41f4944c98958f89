package weave.tools.datapath.uplink;

import static java.util.stream.Collectors.joining;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import weave.core.engine.Limits;
import weave.core.tuning.IdleMode;
import weave.core.tuning.Tuning;
import weave.core.udp.NextHopTable;
import weave.kernel.link.AttachedXdp;
import weave.kernel.link.XdpPrograms;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.tools.support.HostException;
import weave.xdp.port.XdpNic;
import weave.xdp.port.XdpUplink;
import weave.xdp.port.XdpUplinkConfig;
import weave.xdp.program.RedirectToSocket;
import weave.xdp.socket.ChunkSize;
import weave.xdp.socket.CopyMode;
import weave.xdp.socket.Umem;

/** Opens an uplink in the best mode that its driver and the kernel have. */
final class UplinkOpener {
    private static final Logger LOG = System.getLogger("weaved.uplink");

    private static final int ETHERNET_MTU = 1500;

    private final UplinkSettings settings;
    private final int port;
    private final boolean withVxlan;
    private final Tuning tuning;
    private final Map<UplinkMode, String> refusals = new EnumMap<>(UplinkMode.class);

    /**
     * An open uplink.
     *
     * @param device as it was when the sockets were opened
     * @param mode that it has
     */
    record Opened(XdpUplink uplink, UplinkDevice device, UplinkMode mode) {}

    /**
     * @param port sleeve's
     * @param withVxlan whether VXLAN is received at the port above
     */
    UplinkOpener(UplinkSettings settings, int port, boolean withVxlan, Tuning tuning) {
        this.settings = settings;
        this.port = port;
        this.withVxlan = withVxlan;
        this.tuning = tuning;
    }

    /** Why modes that were tried are not used. */
    Map<UplinkMode, String> refusals() {
        return refusals;
    }

    /**
     * Tries one mode after the other.
     *
     * @throws HostException if none can be had, with the reason of each
     */
    Opened open(UplinkDevice device, NextHopTable nextHops) {
        giveWay(device, settings.force());
        List<UplinkMode> modes = settings.mode().map(List::of).orElse(List.of(UplinkMode.values()));
        String advice = "";
        for (UplinkMode mode : modes) {
            try {
                XdpUplink uplink = XdpUplink.open(config(device, mode), nextHops);
                uplink.activate(device.active());
                return new Opened(uplink, device, mode);
            } catch (LinuxException refused) {
                hopeless(device, refused);
                if (refused.errno() == Errno.ENOBUFS && mode == modes.getLast()) {
                    throw new HostException(text(device, refused.getMessage()), refused);
                }
                refusals.put(mode, reason(device, mode, refused));
                advice = advice(device, mode, refused);
            }
        }
        String reasons =
                refusals.entrySet().stream()
                        .map(refusal -> refusal.getKey().word() + ": " + refusal.getValue())
                        .collect(joining("; "));
        throw new HostException(text(device, "not available: " + reasons + advice));
    }

    /**
     * Replaces the sockets, in this mode or, if the driver refuses that and it is not forced, in a
     * lower one. To be called while the agents stand still.
     *
     * @param device gives the interface as it is now: removing a program can change its queues
     * @throws HostException if it is refused; the uplink is detached then
     */
    Opened reopen(XdpUplink uplink, Supplier<UplinkDevice> device, UplinkMode mode) {
        UplinkDevice now = device.get();
        try {
            uplink.reopen(config(now, mode));
            uplink.activate(now.active());
            refusals.remove(mode);
            return new Opened(uplink, now, mode);
        } catch (LinuxException refused) {
            if (refused.errno() == Errno.EBUSY) {
                giveWay(now, false);
            }
            String reason = reason(now, mode, refused);
            if (settings.isModeForced() || !isUnsupported(refused) || mode.lower().isEmpty()) {
                throw new HostException(text(now, reason), refused);
            }
            refusals.put(mode, reason);
            return reopen(uplink, device, mode.lower().get());
        }
    }

    private XdpUplinkConfig config(UplinkDevice device, UplinkMode mode) {
        return new XdpUplinkConfig(
                device.nics(),
                device.stack().bond() == 0 ? 0 : 1,
                device.stack().vlan(),
                settings.chunkSize(),
                Math.min(tuning.queues(), device.queues()),
                device.mtu(),
                port,
                withVxlan,
                mode.program,
                mode.copying,
                device.completesChecksums(mode) && Umem.acceptsMetadata(),
                tuning.hugePages(),
                tuning.busyPollMicros() > 0 && tuning.idle() != IdleMode.BLOCK,
                tuning.receiveBatch(),
                Limits.SEND_BLOCK_LENGTH,
                settings.megabytesMax());
    }

    /** The errors by which drivers refuse a mode, for good. */
    private static boolean isUnsupported(LinuxException refused) {
        return switch (refused.errno()) {
            case Errno.EOPNOTSUPP, Errno.EINVAL, Errno.ERANGE -> true;
            default -> false;
        };
    }

    /** Drivers refuse an MTU or a number of channels with the same errors as a mode. */
    private String reason(UplinkDevice device, UplinkMode mode, LinuxException refused) {
        boolean isInDriver =
                mode != UplinkMode.GENERIC && isAtAttach(refused) && isUnsupported(refused);
        return reasonWithMtu(device, mode, refused) + (isInDriver ? device.channelAdvice() : "");
    }

    private String reasonWithMtu(UplinkDevice device, UplinkMode mode, LinuxException refused) {
        if (!isMtuSuspect(device, mode, refused)) {
            return refused.getMessage();
        }
        String need =
                isAtAttach(refused)
                        ? " may exceed the driver's limit for XDP"
                        : " needs multi-buffer support in "
                                + (mode == UplinkMode.GENERIC
                                        ? "the kernel (Linux 6.6)"
                                        : "the driver")
                                + ", as does any above "
                                + mtuInOneChunk(mode);
        return refused.getMessage() + "; MTU " + device.mtu() + need;
    }

    private boolean isMtuSuspect(UplinkDevice device, UplinkMode mode, LinuxException refused) {
        return isUnsupported(refused)
                && device.mtu() > (isAtAttach(refused) ? ETHERNET_MTU : mtuInOneChunk(mode));
    }

    private static boolean isAtAttach(LinuxException refused) {
        return refused.operation().startsWith("attach");
    }

    private int mtuInOneChunk(UplinkMode mode) {
        return settings.chunkSize() == 0
                ? ChunkSize.mtuMax(mode.copying, ChunkSize.LARGE)
                : ChunkSize.mtuMax(CopyMode.COPY, settings.chunkSize());
    }

    private String advice(UplinkDevice device, UplinkMode mode, LinuxException refused) {
        if (isMtuSuspect(device, mode, refused)) {
            return "; lower the MTU of "
                    + device.name()
                    + (mode == UplinkMode.GENERIC
                            ? ""
                            : ", or use --datapath=xdp without --xdp-mode");
        }
        return mode.lower()
                .filter(_ -> refused.errno() == Errno.EOPNOTSUPP)
                .map(lower ->
                        "; --datapath=xdp --xdp-mode="
                                + lower.word()
                                + " does not need that support")
                .orElse("");
    }

    /** Programs of others are in the way in every mode. */
    private static void giveWay(UplinkDevice device, boolean force) {
        try (XdpPrograms programs = new XdpPrograms()) {
            for (XdpNic nic : device.nics()) {
                giveWay(programs, nic, force);
            }
        } catch (LinuxException refused) {
            hopeless(device, refused);
            throw new HostException(text(device, refused.getMessage()), refused);
        }
    }

    private static void giveWay(XdpPrograms programs, XdpNic nic, boolean force) {
        List<AttachedXdp> there = programs.on(nic.index());
        String all =
                "AF_XDP on "
                        + nic.name()
                        + ": "
                        + there.stream().map(AttachedXdp::toString).collect(joining(", "));
        if (there.stream().anyMatch(UplinkOpener::isOfUs)) {
            throw new HostException(
                    all + " is already attached: stop the other weaved or weave-bench first");
        }
        if (!there.isEmpty() && !force) {
            throw new HostException(
                    all + " is already attached; if it is not needed, --xdp-force detaches it");
        }
        for (AttachedXdp foreign : there) {
            programs.remove(nic.index(), foreign);
            LOG.log(Level.WARNING, "--xdp-force: detached " + foreign + " from " + nic.name());
        }
    }

    /** Somebody runs who needs it: it goes with its process. */
    private static boolean isOfUs(AttachedXdp program) {
        return program.hasLink() && program.name().equals(RedirectToSocket.NAME);
    }

    /** What another mode would be refused for, too. */
    private static void hopeless(UplinkDevice device, LinuxException refused) {
        String advice =
                switch (refused.errno()) {
                    case Errno.EPERM, Errno.EACCES ->
                            "run weaved as root: it needs CAP_NET_ADMIN, CAP_NET_RAW and CAP_BPF";
                    case Errno.EAFNOSUPPORT ->
                            "this kernel has no AF_XDP: choose another" + " --datapath";
                    case Errno.ENETDOWN -> "set the interface up first";
                    case Errno.EEXIST ->
                            "another XDP program is attached to it, or to its upper device";
                    default -> null;
                };
        if (advice != null) {
            throw new HostException(
                    text(device, advice + " (" + refused.getMessage() + ")"), refused);
        }
    }

    private static String text(UplinkDevice device, String reason) {
        return "AF_XDP on " + device.name() + ": " + reason;
    }
}
