package weave.tools.flows.directory;

import java.util.Map;

/** The project and service that Compose, podman-compose or Swarm has labelled a container with. */
record ComposeService(String project, String name) {
    private static final String SWARM_STACK = "com.docker.stack.namespace";
    private static final String SWARM_SERVICE = "com.docker.swarm.service.name";

    /** Without such labels, the project is empty and the service is the container. */
    static ComposeService of(String container, Map<String, String> labels) {
        String swarm = labels.getOrDefault(SWARM_SERVICE, "");
        if (!swarm.isEmpty()) {
            // Before Compose, whose labels are inherited from any image that it has built.
            String stack = labels.getOrDefault(SWARM_STACK, "");
            String prefix = stack + "_";
            boolean hasPrefix = swarm.startsWith(prefix) && !swarm.equals(prefix);
            return new ComposeService(stack, hasPrefix ? swarm.substring(prefix.length()) : swarm);
        }
        String service = composeLabel(labels, "service");
        return new ComposeService(
                composeLabel(labels, "project"), service.isEmpty() ? container : service);
    }

    private static String composeLabel(Map<String, String> labels, String key) {
        return labels.getOrDefault(
                "com.docker.compose." + key, labels.getOrDefault("io.podman.compose." + key, ""));
    }
}
