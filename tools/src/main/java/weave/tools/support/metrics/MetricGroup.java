package weave.tools.support.metrics;

/**
 * Series that are read together. A group keeps each {@link Series} in a field; the documentation is
 * generated from these fields, in their order.
 */
public interface MetricGroup {
    /** What the documentation calls it. */
    String title();

    /** Adds the values of this moment. On the control thread; does not block. */
    void collect(Samples samples);
}
