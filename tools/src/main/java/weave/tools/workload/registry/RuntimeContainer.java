package weave.tools.workload.registry;

import java.net.InetAddress;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import weave.gossip.ipam.Cidr;

/**
 * A container as its runtime, Docker or Podman's service, describes it.
 *
 * @param id 64 hex digits
 * @param name without a leading slash
 * @param pid of its first process; 0 if it is not running
 * @param hostname as the container sees it
 * @param domainname empty if it has none
 * @param hostsFile the file that is its {@code /etc/hosts}; {@code null} if unknown
 * @param labels its own and its image's
 * @param endpoints one for each of the runtime's networks that it is connected to
 * @param addresses on all networks
 */
public record RuntimeContainer(
        String id,
        String name,
        long pid,
        String hostname,
        String domainname,
        Path hostsFile,
        Map<String, String> labels,
        List<Endpoint> endpoints,
        List<InetAddress> addresses) {
    /**
     * The label by which the proxy marks a host name that it derived from the container's name. Its
     * value is that host name, so that a label inherited through {@code docker commit} is ignored.
     */
    public static final String DERIVED_HOSTNAME = "works.weave.derived-hostname";

    /**
     * A container's connection to one network of the runtime.
     *
     * @param network its name
     * @param mac 48 bits; 0 if unknown
     * @param aliases names on this network besides the container's name
     * @param isInternal whether the network was created with {@code --internal}
     */
    public record Endpoint(
            String network,
            String id,
            long mac,
            List<Cidr> addresses,
            Set<String> aliases,
            boolean isInternal) {}

    public boolean isRunning() {
        return pid > 0;
    }

    /** Its host name and domain; Docker keeps a name like {@code a1.weave.local} in one piece. */
    public String fullName() {
        return domainname.isEmpty() ? hostname : hostname + "." + domainname;
    }

    /** Whether its host name was derived from the name that it was created with. */
    public boolean hasDerivedHostname() {
        return hostname.equals(labels.get(DERIVED_HOSTNAME));
    }

    /** The same container with addresses that the runtime does not list. */
    public RuntimeContainer withAddresses(Collection<InetAddress> more) {
        List<InetAddress> all =
                Stream.concat(addresses.stream(), more.stream()).distinct().toList();
        return new RuntimeContainer(
                id, name, pid, hostname, domainname, hostsFile, labels, endpoints, all);
    }
}
