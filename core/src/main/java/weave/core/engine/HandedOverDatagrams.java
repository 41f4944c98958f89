package weave.core.engine;

import java.util.Arrays;
import weave.core.frame.FrameMemory;
import weave.core.udp.DatagramSource;
import weave.core.udp.SourceAddress;

/**
 * Datagrams for this queue that other queues' ingresses have received. A network card deals
 * datagrams out without knowing to which queue their senders belong. Ingress reads them where they
 * lie in the ring.
 */
final class HandedOverDatagrams implements DatagramSource {
    private final HandOverRing ring;
    private final int queue;
    private final int[] offsets;
    private final int[] lengths;
    private final SourceAddress[] sources;
    private final int[] ports;
    private final int[] trafficClasses;

    /**
     * @param ring which is not closed with this
     * @param queue whose ingress writes to the ring
     * @param batch how many datagrams are taken at a time
     */
    HandedOverDatagrams(HandOverRing ring, int queue, int batch) {
        this.queue = queue;
        this.ring = ring;
        offsets = new int[batch];
        lengths = new int[batch];
        sources = new SourceAddress[batch];
        Arrays.setAll(sources, _ -> new SourceAddress());
        ports = new int[batch];
        trafficClasses = new int[batch];
    }

    int queue() {
        return queue;
    }

    /** Packs the ports and the traffic class of a datagram into one field of the ring. */
    static long details(int sourcePort, int port, int trafficClass) {
        return (long) sourcePort << Integer.SIZE | (long) port << Short.SIZE | trafficClass;
    }

    @Override
    public FrameMemory memory() {
        return ring.memory();
    }

    @Override
    public int receive() {
        ring.release();
        int count = 0;
        while (count < offsets.length && ring.next()) {
            offsets[count] = ring.frameOffset();
            lengths[count] = ring.frameLength();
            long details = ring.hop();
            sources[count].set(ring.source(), ring.destination(), (int) (details >>> Integer.SIZE));
            ports[count] = (int) details >>> Short.SIZE;
            trafficClasses[count] = (int) details & 0xFF;
            count++;
        }
        return count;
    }

    @Override
    public int offset(int index) {
        return offsets[index];
    }

    @Override
    public int length(int index) {
        return lengths[index];
    }

    @Override
    public int segmentLength(int index) {
        return lengths[index];
    }

    @Override
    public void source(int index, SourceAddress into) {
        into.set(sources[index]);
    }

    @Override
    public int trafficClass(int index) {
        return trafficClasses[index];
    }

    @Override
    public int destinationPort(int index) {
        return ports[index];
    }

    /** Closes nothing, because the ring belongs to others. */
    @Override
    public void close() {}
}
