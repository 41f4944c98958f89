package weave.tools.workload.namespace;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import weave.tools.host.OwnLinks;
import weave.tools.host.monitor.HostSnapshot;
import weave.tools.workload.namespace.AttachedContainers.Attached;

/**
 * Finds the ports that Weave Net's CNI plugin created. They share their prefix with the ports of
 * {@code weave attach}, and have no alias that names the pod.
 */
public final class WeaveNetPorts {
    /** The length of the container id's prefix in the name of such a port. */
    private static final int ID_LENGTH = 7;

    private WeaveNetPorts() {}

    /**
     * The names of those ports, by index. Blocks.
     *
     * @throws weave.linux.LinuxException if the kernel refuses
     */
    public static Map<Integer, String> unnamed(HostSnapshot now, String bridge) {
        Map<Integer, String> candidates = new HashMap<>();
        now.bridgeAndPorts(bridge).stream()
                .skip(1)
                .filter(link -> link.alias().isEmpty())
                .filter(link -> link.name().startsWith(OwnLinks.PORT_PREFIX))
                .forEach(link -> candidates.put(link.index(), link.name()));
        Map<Integer, String> found = new TreeMap<>();
        for (Attached attached : AttachedContainers.behind(candidates.keySet())) {
            String name = candidates.get(attached.port());
            if (isOfRuntime(attached, name.substring(OwnLinks.PORT_PREFIX.length()))) {
                found.put(attached.port(), name);
            }
        }
        return found;
    }

    /** A pod may rename its interface, but not its port. */
    private static boolean isOfRuntime(Attached attached, String suffix) {
        return !attached.name().equals(ContainerInterface.ATTACHED_NAME)
                || suffix.length() == ID_LENGTH
                        && attached.containers().stream().anyMatch(id -> id.startsWith(suffix));
    }
}
