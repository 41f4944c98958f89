package weave.xdp.port;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import weave.core.udp.NextHopTable;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.xdp.port.UplinkShare.Bound;
import weave.xdp.program.PacketOutcome;
import weave.xdp.program.RedirectToSocket;
import weave.xdp.program.XdpAttachment;
import weave.xdp.program.XdpMode;
import weave.xdp.socket.XdpCounts;
import weave.xdp.socket.XdpSocket;

/**
 * An uplink that is used by AF_XDP: one NIC, or the members of a bond. There is a socket on each
 * queue of each NIC, and an XDP program that gives the overlay's packets to these sockets. Each
 * queue of the dataplane has an {@link UplinkShare}, which serves some of the NICs' queues. All
 * methods are cold, and for the control thread.
 */
public final class XdpUplink implements AutoCloseable {
    private final Set<InetAddress> addresses = new HashSet<>();
    private final UplinkShare[] shares;

    /** By the index of the NIC. */
    private final Map<Integer, XdpAttachment> attachments = new HashMap<>();

    /** By the index of the NIC, how many queues it had before the program was attached. */
    private final Map<Integer, Integer> queuesAtAttach = new HashMap<>();

    private final Map<PacketOutcome, Long> outcomesOfClosed = new EnumMap<>(PacketOutcome.class);
    private XdpCounts dropsOfClosed = XdpCounts.NONE;

    /** {@code null} while it is detached. */
    private RedirectToSocket program;

    private XdpUplinkConfig config;
    private List<Integer> active = List.of();
    private int queuesMax;

    private XdpUplink(XdpUplinkConfig config, NextHopTable nextHops) {
        this.config = config;
        shares = new UplinkShare[config.shares()];
        Arrays.setAll(shares, number -> new UplinkShare(config, number, nextHops));
    }

    /**
     * Opens the sockets and attaches the program. Nothing arrives by them before {@link #addresses}
     * is called. All NICs are {@link #activate active}.
     *
     * @throws LinuxException if the kernel refuses: {@code EBUSY} or {@code EEXIST} if another
     *     program is on a NIC
     */
    public static XdpUplink open(XdpUplinkConfig config, NextHopTable nextHops) {
        XdpUplink uplink = new XdpUplink(config, nextHops);
        try {
            uplink.openSockets();
            return uplink;
        } catch (RuntimeException refused) {
            uplink.close();
            throw refused;
        }
    }

    /**
     * Replaces the sockets, for other NICs, other queues or another mode. The program stays on a
     * NIC where it can, since attaching resets many NICs and changes the number of queues of some.
     * To be called while the agents stand still. All NICs are {@link #activate active} afterwards.
     *
     * @param now the new configuration; the number of shares and the chunk size stay as they were
     * @throws LinuxException if the kernel refuses; the uplink is {@link #detach detached} then
     */
    public void reopen(XdpUplinkConfig now) {
        if (now.mode() != config.mode()
                || !now.vlan().equals(config.vlan())
                || now.mode() == XdpMode.GENERIC && now.mtu() != config.mtu()) {
            detach();
        }
        closeSockets();
        config = now;
        try {
            if (now.frameLengthMax() > shares[0].frameLengthMax()) {
                throw new LinuxException(
                        "receive packets of " + now.mtu() + " bytes",
                        Errno.EMSGSIZE,
                        "the MTU exceeds the buffers allocated at the start; restart weaved");
            }
            openSockets();
        } catch (LinuxException refused) {
            detach();
            throw refused;
        }
    }

    private void openSockets() {
        List<Integer> all = new ArrayList<>();
        for (XdpNic nic : config.nics()) {
            all.add(nic.index());
            queuesMax = Math.max(queuesMax, nic.queues());
        }
        for (int index : List.copyOf(attachments.keySet())) {
            if (!all.contains(index) || !attachments.get(index).isAttached()) {
                attachments.remove(index).close();
            }
        }
        for (XdpNic nic : config.nics()) {
            if (!attachments.containsKey(nic.index())) {
                queuesAtAttach.put(nic.index(), nic.queues());
            }
        }
        for (UplinkShare share : shares) {
            share.open(config, queuesAtAttach);
        }
        if (program == null) {
            program =
                    config.mode() == XdpMode.GENERIC
                            ? RedirectToSocket.onlyWhole(
                                    config.port(), config.withVxlan(), config.mtu())
                            : new RedirectToSocket(config.port(), config.withVxlan());
            addresses.forEach(address -> program.addresses().add(address, config.vlan()));
        }
        for (XdpNic nic : config.nics()) {
            if (!attachments.containsKey(nic.index())) {
                int queues = Math.max(nic.queues(), nic.queuesMax());
                attachments.put(
                        nic.index(),
                        XdpAttachment.attach(program, nic.index(), config.mode(), queues));
            }
        }
        activate(all);
        for (Bound bound : sockets()) {
            // With zero copy the driver found the fill ring empty when the socket was bound.
            bound.socket().wakeReceiver();
        }
    }

    /**
     * Sets the NICs that carry traffic. Nothing is sent by the others, and the program passes their
     * packets to the kernel: a bond then drops them or, just after a fail-over, delivers them to
     * the UDP sockets. To be called while the agents stand still.
     *
     * @param nics their indices
     */
    public void activate(List<Integer> nics) {
        active = List.copyOf(nics);
        for (UplinkShare share : shares) {
            share.sendBy(active);
        }
        for (Bound bound : sockets()) {
            XdpAttachment attachment = attachments.get(bound.nic().index());
            if (active.contains(bound.nic().index())) {
                attachment.bind(bound.queue(), bound.socket().fd());
            } else {
                attachment.unbind(bound.queue());
            }
        }
    }

    /** The indices of the NICs that carry traffic. */
    public List<Integer> active() {
        return active;
    }

    private List<Bound> sockets() {
        List<Bound> all = new ArrayList<>();
        for (UplinkShare share : shares) {
            all.addAll(share.sockets());
        }
        return all;
    }

    /**
     * Removes the program and closes the sockets, so that the kernel's sockets carry everything
     * until {@link #reopen}. To be called while the agents stand still.
     */
    public void detach() {
        attachments.values().forEach(XdpAttachment::close);
        attachments.clear();
        closeSockets();
        if (program != null) {
            outcomesOfClosed.putAll(outcomes());
            program.close();
            program = null;
        }
    }

    /** Afterwards the kernel has none of our frames. */
    private void closeSockets() {
        dropsOfClosed = drops();
        active = List.of();
        for (UplinkShare share : shares) {
            share.closeSockets();
        }
    }

    /** Sets the addresses whose packets are ours, in the configured VLAN. */
    public void addresses(Set<InetAddress> ours) {
        for (InetAddress gone : Set.copyOf(addresses)) {
            if (!ours.contains(gone) && addresses.remove(gone) && program != null) {
                program.addresses().remove(gone, config.vlan());
            }
        }
        for (InetAddress address : ours) {
            if (addresses.add(address) && program != null) {
                program.addresses().add(address, config.vlan());
            }
        }
    }

    /** Wakes the kernel on each socket where it has work left. */
    public void wakeIfPending() {
        for (Bound bound : sockets()) {
            bound.socket().wakeIfPending();
        }
    }

    /**
     * Reads the counters in the order in which a packet passes them, so that one that moves on
     * meanwhile is counted twice rather than missed.
     */
    public UplinkSample sample() {
        Map<PacketOutcome, Long> outcomes = outcomes();
        List<UplinkSample.Socket> samples = new ArrayList<>();
        for (Bound bound : sockets()) {
            XdpSocket socket = bound.socket();
            samples.add(
                    new UplinkSample.Socket(
                            bound.nic().name(),
                            bound.queue(),
                            active.contains(bound.nic().index()),
                            socket.tx().size(),
                            socket.indices(),
                            socket.counts()));
        }
        long received = 0;
        for (Arrival arrival : Arrival.values()) {
            received += count(arrival);
        }
        return new UplinkSample(
                outcomes.get(PacketOutcome.REDIRECTED),
                outcomes.get(PacketOutcome.TRUNCATED),
                received,
                samples);
    }

    /** The kernel's drop counters of all sockets so far. */
    public XdpCounts drops() {
        XdpCounts sum = dropsOfClosed;
        for (Bound bound : sockets()) {
            sum = sum.plus(bound.socket().counts());
        }
        return sum;
    }

    /** The number of queues that have no socket, as there is no memory for them. */
    public int queuesUnserved() {
        int queues = 0;
        for (XdpNic nic : config.nics()) {
            queues += nic.queues();
        }
        return attachments.isEmpty() ? 0 : queues - sockets().size();
    }

    /** The shares, in the order of the dataplane's queues. */
    public List<UplinkShare> shares() {
        return List.of(shares);
    }

    /** The greatest number of queues that a NIC has had. */
    public int queues() {
        return queuesMax;
    }

    /** The number of datagrams that have come by this queue of all NICs. */
    public long received(int queue) {
        return shares[queue % shares.length].received(queue);
    }

    /** The number of received frames that had this outcome. */
    public long count(Arrival arrival) {
        long sum = 0;
        for (UplinkShare share : shares) {
            sum += share.source().count(arrival);
        }
        return sum;
    }

    /** The number of datagrams that left this way. To be called only when all targets are made. */
    public long count(Departure departure) {
        long sum = 0;
        for (UplinkShare share : shares) {
            sum += share.target().count(departure);
        }
        return sum;
    }

    /** Tells whether the network card itself writes and reads our memory, on any queue. */
    public boolean isZeroCopy() {
        for (Bound bound : sockets()) {
            if (bound.socket().isZeroCopy()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Tells whether the program is still attached to all NICs. It is not if one is gone, or if
     * somebody has removed the program.
     */
    public boolean isAttached() {
        for (XdpAttachment attachment : attachments.values()) {
            if (!attachment.isAttached()) {
                return false;
            }
        }
        return !attachments.isEmpty();
    }

    /**
     * What the XDP program did with the interface's packets so far, before any came to the sockets.
     */
    public Map<PacketOutcome, Long> outcomes() {
        Map<PacketOutcome, Long> all =
                program == null ? new EnumMap<>(PacketOutcome.class) : program.outcomes();
        outcomesOfClosed.forEach((outcome, count) -> all.merge(outcome, count, Long::sum));
        return all;
    }

    /** The number of frames that got lost, which must be 0. Only for use after {@link #close}. */
    public int framesMissing() {
        int missing = 0;
        for (UplinkShare share : shares) {
            missing += share.framesMissing();
        }
        return missing;
    }

    /** The number of frames that the kernel has; 0 after {@link #close}. */
    public long framesLent() {
        long lent = 0;
        for (UplinkShare share : shares) {
            lent += share.framesLent();
        }
        return lent;
    }

    /** Closes everything. To be called after the agents have ended. */
    @Override
    public void close() {
        detach();
        for (UplinkShare share : shares) {
            share.close();
        }
    }
}
