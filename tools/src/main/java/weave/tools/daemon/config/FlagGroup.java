package weave.tools.daemon.config;

/**
 * The flags of one feature, as a picocli mixin. Every group is validated before the daemon starts.
 *
 * @param <S> the validated settings
 */
public interface FlagGroup<S> {
    /**
     * @param node the settings that all features share
     * @throws UsageException if a flag or an environment variable is invalid
     */
    S settings(NodeConfig node, Environment environment);
}
