package weave.core.engine;

import java.util.ArrayList;
import java.util.List;

/**
 * The rings between the agents of all queues: one from each producer to each taker, so that no ring
 * has two writers. Frames go from every agent to every egress but itself. Datagrams go from ingress
 * to ingress.
 */
final class HandOverRings implements AutoCloseable {
    private final HandOverRing[][] fromEgress;
    private final HandOverRing[][] fromIngress;

    /** Carry datagrams from one queue's ingress to another's. */
    private final HandOverRing[][] datagrams;

    /**
     * @param withDatagrams whether ingresses hand over datagrams to each other
     */
    HandOverRings(int queues, boolean withDatagrams) {
        fromEgress = new HandOverRing[queues][queues];
        fromIngress = new HandOverRing[queues][queues];
        datagrams = new HandOverRing[queues][queues];
        int capacity = Limits.handOverLength(queues);
        for (int from = 0; from < queues; from++) {
            for (int to = 0; to < queues; to++) {
                fromIngress[from][to] = new HandOverRing(capacity);
                if (from != to) {
                    fromEgress[from][to] = new HandOverRing(capacity);
                    datagrams[from][to] = withDatagrams ? new HandOverRing(capacity) : null;
                }
            }
        }
    }

    /**
     * The rings from an egress, for each queue the one that leads there; {@code null} for its own
     * queue.
     */
    HandOverRing[] fromEgress(int queue) {
        return fromEgress[queue];
    }

    /** The rings for frames from an ingress, for each queue the one that leads there. */
    HandOverRing[] fromIngress(int queue) {
        return fromIngress[queue];
    }

    /** All rings that lead to the egress of a queue; that of its own ingress comes first. */
    HandOverRing[] to(int queue) {
        List<HandOverRing> rings = new ArrayList<>();
        rings.add(fromIngress[queue][queue]);
        for (int from = 0; from < fromEgress.length; from++) {
            if (from != queue) {
                rings.add(fromIngress[from][queue]);
                rings.add(fromEgress[from][queue]);
            }
        }
        return rings.toArray(HandOverRing[]::new);
    }

    /**
     * The rings for datagrams from an ingress, for each queue the one that leads there; {@code
     * null} for its own queue.
     */
    HandOverRing[] datagramsFrom(int queue) {
        return datagrams[queue];
    }

    /**
     * All rings that lead to the ingress of a queue, in the order of the other queues; none where
     * datagrams are not handed over.
     */
    List<HandOverRing> datagramsTo(int queue) {
        List<HandOverRing> rings = new ArrayList<>();
        for (HandOverRing[] from : datagrams) {
            if (from[queue] != null) {
                rings.add(from[queue]);
            }
        }
        return rings;
    }

    @Override
    public void close() {
        for (int queue = 0; queue < fromEgress.length; queue++) {
            for (HandOverRing ring : to(queue)) {
                ring.close();
            }
            datagramsTo(queue).forEach(HandOverRing::close);
        }
    }
}
