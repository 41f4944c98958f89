package weave.core.engine;

import java.util.List;
import java.util.function.IntSupplier;
import weave.core.control.ForwardingTable;
import weave.core.fastdp.VxlanIntake;
import weave.core.forward.ArpTables;
import weave.core.forward.MacTables;
import weave.core.port.FramePort;
import weave.core.tuning.Tuning;
import weave.core.udp.DatagramSource;
import weave.core.udp.DatagramTarget;
import weave.core.udp.NeighbourSockets;
import weave.linux.call.CallState;

/**
 * The parts that the two agents of one queue work with.
 *
 * @param vxlan how frames in VXLAN come to this queue, {@code null} if none do
 * @param localMtu the MTU of the containers behind the port, in bytes
 * @param sources where ingress's datagrams come from, in the order in which they are asked
 * @param sender sends egress's datagrams, calling the kernel with {@code egressState}
 * @param neighbours limits what the sockets queue for each neighbour
 * @param connections the connections of sleeve that belong to this queue
 * @param connectionsOfAll the same for each queue
 * @param fastPaths the connections of the fast datapath that belong to this queue
 * @param fastPathsOfAll the connections of the fast datapath, for each queue those that belong to
 *     it
 * @param handedOver the rings by which other agents hand frames over to egress
 * @param fromEgress hands over to the egresses of other queues
 * @param fromIngress hands over to all egresses, calling the kernel with {@code ingressState}
 * @param toIngresses hands over datagrams to the ingresses of other queues, calling the kernel with
 *     {@code ingressState}; {@code null} where all that arrives is for this queue
 * @param seals what egress has yet to seal; {@code null} if it seals at once
 * @param boxes what ingress has opened before it is decoded; {@code null} if nothing is
 * @param conductorDoorbell wakes the conductor
 */
record AgentParts(
        FramePort port,
        VxlanIntake vxlan,
        IntSupplier localMtu,
        Tuning tuning,
        List<DatagramSource> sources,
        DatagramTarget sender,
        TcpTunnelWriter tunnelWriter,
        NeighbourSockets neighbours,
        ForwardingTable routes,
        Connections<SleeveConnection> connections,
        List<Connections<SleeveConnection>> connectionsOfAll,
        Connections<FastPath> fastPaths,
        List<Connections<FastPath>> fastPathsOfAll,
        MacTables macs,
        ArpTables arps,
        HandOverRing[] handedOver,
        HandOver fromEgress,
        HandOver fromIngress,
        HandOver toIngresses,
        PendingSeals seals,
        ExpectedBoxes boxes,
        SpecialRing specials,
        EventRing events,
        Doorbell conductorDoorbell,
        DataplaneCounters counters,
        CallState egressState,
        CallState ingressState) {}
