package weave.tools.flows;

/**
 * The settings of flow recording.
 *
 * @param isOn whether this host records; it can query the others in any case
 */
public record FlowSettings(boolean isOn, boolean hasMetrics) {}
