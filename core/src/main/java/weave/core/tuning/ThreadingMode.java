package weave.core.tuning;

/** How the agents that move frames share threads. The conductor always has one of its own. */
public enum ThreadingMode {
    /** Egress and ingress on one thread. */
    SHARED,

    /** Egress and ingress on a thread each. */
    DEDICATED,

    /** On one thread while there is little to do, and on a thread each while there is much. */
    ADAPTIVE;

    /** The number of cores with which two busy threads take none away from the containers. */
    public static final int CORES_MIN = 4;

    /** The mode that suits this machine: two threads only where cores are not few. */
    public static ThreadingMode suited() {
        return Runtime.getRuntime().availableProcessors() < CORES_MIN ? SHARED : ADAPTIVE;
    }
}
