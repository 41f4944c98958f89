package weave.tools.policy.file;

/** The names that Kubernetes reserves for namespaces. */
public final class PolicyNamespaces {
    /** The namespace of containers and policies that do not specify one. */
    public static final String DEFAULT = "default";

    /** The label that holds a namespace's name; API servers before 1.21 did not set it. */
    public static final String NAME_LABEL = "kubernetes.io/metadata.name";

    private PolicyNamespaces() {}
}
