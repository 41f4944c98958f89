package weave.kernel.odp;

import static weave.core.control.ForwardingSnapshot.NONE;
import static weave.core.control.ForwardingSnapshot.NO_SHORT_ID;
import static weave.core.fastdp.KernelDatapath.NO_LIMIT;

import java.util.ArrayList;
import java.util.List;
import weave.core.control.ForwardingSnapshot;
import weave.core.fastdp.VxlanLayout;
import weave.core.frame.Ethernet;
import weave.core.tuning.Dscp;
import weave.kernel.odp.FlowAction.Output;
import weave.kernel.odp.FlowAction.OutputByLength;
import weave.kernel.odp.FlowAction.SetMark;
import weave.kernel.odp.FlowAction.SetTunnel;
import weave.kernel.odp.OdpNeighbours.Carry;
import weave.kernel.odp.OdpNeighbours.Neighbour;

/**
 * Decides what the kernel is to do with frames of a kind, from all that is known at the moment.
 * Pure.
 *
 * <pre>
 *   containers ──▶ known at a peer, next hop carries ──▶ tunnel
 *              ──▶ known behind another of our ports ──▶ that port
 *              ──▶ else ───────────────────────────────▶ user space
 *   user space ────────────────────────────────────────▶ containers
 *   tunnel     ──▶ for us, both addresses known ───────▶ that port
 *              ──▶ for another peer ───────────────────▶ tunnel to the next hop
 *              ──▶ else: no flow, user space gets each frame
 * </pre>
 */
final class FlowCompiler {
    private final OdpPorts ports;
    private final OdpNeighbours neighbours;
    private final Homes homes;
    private final Dscp dscp;

    private ForwardingSnapshot snapshot = ForwardingSnapshot.alone(NONE);

    /** Whether there may be neighbours of whom we have not been told yet. */
    private boolean isSettling;

    /** Makes a compiler that looks at these each time. */
    FlowCompiler(OdpPorts ports, OdpNeighbours neighbours, Homes homes, Dscp dscp) {
        this.ports = ports;
        this.neighbours = neighbours;
        this.homes = homes;
        this.dscp = dscp;
    }

    /** Sets the routes. */
    void setSnapshot(ForwardingSnapshot current) {
        snapshot = current;
    }

    /** Sets whether we have just begun, so that we may yet be told what is not known. */
    void setSettling(boolean settling) {
        isSettling = settling;
    }

    ForwardingSnapshot snapshot() {
        return snapshot;
    }

    /**
     * Decides what is to be done with frames like this one.
     *
     * @param frame the key of a frame, or of a flow made here earlier
     */
    Treatment compile(FlowKey frame) {
        FlowKey key = frame.with(PacketKind.ANY);
        if (key.tunnel() != null) {
            return fromTunnel(key);
        }
        return key.inPort() == ports.userSpace()
                ? fromUserSpace(key)
                : fromContainers(key, frame.kind());
    }

    /** The peer at which a frame out of a tunnel entered the overlay; {@code NONE} if unknown. */
    long sourceOf(FlowKey frame) {
        long source = snapshot.principal(VxlanLayout.sourceShortId(frame.tunnel().id()));
        return source == snapshot.self() ? NONE : source;
    }

    private Treatment fromUserSpace(FlowKey frame) {
        List<FlowAction> all = outputs(ports.localsBut(frame.inPort()));
        if (all.size() == 1) {
            return Treatment.flow(FlowKey.ofPort(frame.inPort()), all);
        }
        long destination = frame.destination();
        FlowKey key = FlowKey.ofFrame(frame.inPort(), FlowKey.ANY, destination);
        int port = homes.portOf(destination);
        if (port != OdpPorts.NONE) {
            return Treatment.flow(key, List.of(new Output(port)));
        }
        boolean isGroup = destination != FlowKey.ANY && Ethernet.isGroup(destination);
        return isGroup && !all.isEmpty() ? Treatment.flow(key, all) : Treatment.once(key, all);
    }

    private Treatment fromContainers(FlowKey frame, PacketKind kind) {
        List<FlowAction> everywhere = outputs(ports.localsBut(frame.inPort()));
        everywhere.addAll(toUserSpace());
        if (!ports.isLocal(frame.inPort()) || frame.source() == FlowKey.ANY) {
            return Treatment.once(frame, List.of());
        }
        if (frame.destination() == Ethernet.BRIDGE_GROUP) {
            return Treatment.flow(frame, List.of());
        }
        if (isElsewhere(frame.source())) {
            // The address has moved here, or the frame came in a circle: user space finds out.
            return Treatment.once(frame, toUserSpace());
        }
        int home = homes.portOf(frame.source());
        if (home != OdpPorts.NONE && home != frame.inPort()) {
            // The address has moved to another port. With a flow we would not see it come back.
            return Treatment.once(frame, everywhere);
        }
        if (Ethernet.isGroup(frame.destination())) {
            return Treatment.flow(frame, everywhere);
        }
        int port = homes.portOf(frame.destination());
        if (port != OdpPorts.NONE) {
            // The frame never goes back to where it came from: a bridge has delivered it there
            // already.
            return Treatment.flow(
                    frame, port == frame.inPort() ? List.of() : List.of(new Output(port)));
        }
        long peer = homes.peerOf(frame.destination());
        if (peer == NONE) {
            return Treatment.once(frame, everywhere);
        }
        return clamping(toPeer(frame, snapshot.self(), peer, 0), kind);
    }

    /** On a path with a limit, leaves SYNs to user space, because no action can clamp the MSS. */
    private Treatment clamping(Treatment whole, PacketKind kind) {
        if (whole.actions().stream().noneMatch(OutputByLength.class::isInstance)) {
            return whole;
        }
        if (kind.equals(PacketKind.ANY)) {
            return Treatment.once(whole.key(), whole.actions());
        }
        return Treatment.flow(
                whole.key().with(kind), kind.isSyn() ? toUserSpace() : whole.actions());
    }

    private Treatment fromTunnel(FlowKey frame) {
        int tunnelId = frame.tunnel().id();
        long source = sourceOf(frame);
        long destination = snapshot.principal(VxlanLayout.destinationShortId(tunnelId));
        int sender = frame.tunnel().source();
        boolean isKnown =
                source != NONE
                        && destination != NONE
                        && neighbours.isAt(sender)
                        && neighbours.isEncryptedAt(sender) == frame.tunnel().isDecrypted();
        if (!isKnown) {
            return Treatment.once(frame, List.of());
        }
        if (destination != snapshot.self()) {
            Treatment relay = toPeer(frame.withoutMacs(), source, destination, sender);
            // What cannot go on from here is left to user space, as an upcall and not as an output.
            return relay.isTunnelled() ? relay : Treatment.once(frame, List.of());
        }
        int port = homes.portOf(frame.destination());
        boolean isDelivered = port != OdpPorts.NONE && homes.peerOf(frame.source()) == source;
        if (!isDelivered) {
            return Treatment.once(frame, List.of());
        }
        // The frame may hold VXLAN itself, which must not count as decrypted or be encrypted.
        return Treatment.flow(
                frame,
                frame.tunnel().isDecrypted()
                        ? List.of(new SetMark(0), new Output(port))
                        : List.of(new Output(port)));
    }

    /**
     * Sends a frame towards a peer.
     *
     * @param cameFrom the host from which it came, to which it is not sent back; or 0
     */
    private Treatment toPeer(FlowKey key, long source, long destination, int cameFrom) {
        if (!snapshot.knows(destination) || snapshot.nextHop(destination) == NONE) {
            return Treatment.once(key, toUserSpace());
        }
        int sourceId = principalId(source);
        int destinationId = principalId(destination);
        Neighbour hop = neighbours.of(snapshot.nextHop(destination));
        boolean isUntold = hop == null ? isSettling : hop.carry() == Carry.UNTOLD;
        if (isUntold) {
            return Treatment.once(key, toUserSpace());
        }
        boolean isCarried =
                sourceId != NO_SHORT_ID
                        && destinationId != NO_SHORT_ID
                        && hop != null
                        && hop.carry() == Carry.YES
                        && hop.ip() != cameFrom;
        int port = isCarried ? ports.tunnel(hop.udpPort()) : OdpPorts.NONE;
        // A longer relayed frame needs an upcall, which only a missing flow causes.
        if (port == OdpPorts.NONE || hop.limit() != NO_LIMIT && key.tunnel() != null) {
            return Treatment.flow(key, toUserSpace());
        }
        FlowAction output =
                hop.limit() == NO_LIMIT || ports.userSpace() == OdpPorts.NONE
                        ? new Output(port)
                        : new OutputByLength(
                                hop.limit() + Ethernet.HEADER_LENGTH, port, ports.userSpace());
        int tunnelId = VxlanLayout.tunnelId(sourceId, destinationId);
        SetTunnel tunnel = new SetTunnel(tunnelId, hop.ip(), hop.localIp(), dscp.fixedBits());
        // A frame that came out of ESP still has its mark, and would not leave in clear.
        boolean isMarked = hop.mark() != 0 || key.tunnel() != null;
        return Treatment.flow(
                key,
                isMarked
                        ? List.of(new SetMark(hop.mark()), tunnel, output)
                        : List.of(tunnel, output));
    }

    /** The short id by which others know this peer; none if it has none. */
    private int principalId(long peer) {
        int id = snapshot.shortId(peer);
        return id != NO_SHORT_ID && snapshot.principal(id) == peer ? id : NO_SHORT_ID;
    }

    private boolean isElsewhere(long mac) {
        long peer = homes.peerOf(mac);
        return peer != NONE && snapshot.knows(peer);
    }

    private List<FlowAction> toUserSpace() {
        int port = ports.userSpace();
        return port == OdpPorts.NONE ? List.of() : List.of(new Output(port));
    }

    private static List<FlowAction> outputs(List<Integer> numbers) {
        List<FlowAction> actions = new ArrayList<>();
        numbers.forEach(number -> actions.add(new Output(number)));
        return actions;
    }
}
