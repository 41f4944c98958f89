package weave.core.udp;

import weave.core.frame.FrameMemory;

/**
 * Where datagrams come from, in batches. A message of a batch is one datagram, or many of one
 * sender behind each other, all of {@link #segmentLength} bytes but the last, which may be shorter.
 * Used by ingress only.
 */
public interface DatagramSource extends AutoCloseable {
    /** The memory in which received datagrams lie; each has some bytes of room in front. */
    FrameMemory memory();

    /**
     * Takes the datagrams that wait, at most a batch. Never blocks. The messages are lent until the
     * next call.
     *
     * @return how many came; 0 when there were none or the system reported an error
     */
    int receive();

    /** Where message {@code index} of the batch begins. */
    int offset(int index);

    /** Bytes of all datagrams of message {@code index} together. */
    int length(int index);

    /**
     * The length in bytes of each datagram of message {@code index} but the last. If there is only
     * one, its length.
     */
    int segmentLength(int index);

    /** Reads the address that message {@code index} came from. */
    void source(int index, SourceAddress into);

    /** The DSCP and ECN with which all datagrams of message {@code index} arrived. */
    int trafficClass(int index);

    /** The port of ours that message {@code index} came to. */
    int destinationPort(int index);

    @Override
    void close();
}
