package weave.core.fastdp;

/** Receives the verdict of the probes that a {@link KernelDatapath} sends to one neighbour. */
@FunctionalInterface
public interface ProbeListener {
    /** Called on the datapath's thread when responses stop or resume; must not block. */
    void probesLost(boolean areLost);
}
