package weave.tools.workload.namespace;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.kernel.link.Namespace;
import weave.tools.workload.namespace.AttachedContainers.Entrance;

/** Tells running containers from network namespaces that only a mount or a descriptor keeps. */
public final class ProcessNamespaces {
    private ProcessNamespaces() {}

    /** Whether a process with one of these names exists, and its namespace may be read. */
    public static boolean isVisible(Set<String> names) {
        return AttachedContainers.entries(Path.of("/proc"), "[0-9]*").stream()
                .filter(process -> names.contains(name(process)))
                .anyMatch(process -> Identity.inodeOf(process.resolve("ns/net")) != 0);
    }

    private static String name(Path process) {
        try {
            return Files.readString(process.resolve("comm")).strip();
        } catch (IOException _) {
            return "";
        }
    }

    /**
     * The names of the host's links whose other end is in a namespace with a process.
     *
     * @throws weave.linux.LinuxException if the kernel refuses
     */
    public static Set<String> portsWithProcesses() {
        try (Namespace host = Namespace.current();
                Links links = new Links()) {
            // First: the kernel assigns the id of a namespace when it lists a link that leads
            // there.
            List<Link> all = links.all();
            Set<Integer> ids = new HashSet<>();
            AttachedContainers.entrances(host)
                    .forEach((inode, ways) -> {
                        List<Entrance> processes =
                                ways.stream().filter(way -> way.pid() > 0).toList();
                        try (Namespace namespace = AttachedContainers.open(processes, inode)) {
                            if (namespace != null) {
                                ids.add(links.idOf(namespace));
                            }
                        }
                    });
            return all.stream()
                    .filter(link ->
                            link.peerNamespaceId() >= 0 && ids.contains(link.peerNamespaceId()))
                    .map(Link::name)
                    .collect(Collectors.toSet());
        }
    }
}
