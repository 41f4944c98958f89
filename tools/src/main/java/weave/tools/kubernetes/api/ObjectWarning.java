package weave.tools.kubernetes.api;

/**
 * The content of a warning event about an API object.
 *
 * @param isOfNode whether it describes the reporting node, and not the object alone
 */
public record ObjectWarning(Target target, String reason, String message, boolean isOfNode) {
    /**
     * The object.
     *
     * @param namespace empty for an object of the whole cluster
     */
    public record Target(
            String apiVersion, String kind, String namespace, String name, String uid) {}

    /** The same on all nodes that report it, so that the object gets one event. */
    public String identity() {
        return String.join("/", target.uid(), target.name(), isOfNode ? "" : message);
    }
}
