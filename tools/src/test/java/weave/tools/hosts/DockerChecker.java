package weave.tools.hosts;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Compares the daemons' names and addresses, and the kernel's veth pairs, with what Docker lists.
 * It uses none of the product's logic: only {@code docker inspect}, {@code ip} and two HTTP pages.
 */
final class DockerChecker {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Pattern ADDRESS = Pattern.compile("10\\.\\d+\\.\\d+\\.\\d+");
    private static final Set<String> NETWORKS = Set.of("weave", "shop");

    private final List<String> differences = new ArrayList<>();
    private final Set<String> names = new TreeSet<>();
    private final Map<String, String> holders = new HashMap<>();
    private final Set<String> reserved = new TreeSet<>();

    private DockerChecker() {}

    /**
     * Reads everything once.
     *
     * @param mustRun ids of containers that have to be running
     * @param attached ids of containers that {@code weave attach} has attached since they started
     * @param isSettled whether the addresses of ended containers must have been released
     * @return the differences; empty if there are none
     */
    static List<String> check(
            Map<Host, Docker> hosts, Set<String> mustRun, Set<String> attached, boolean isSettled) {
        DockerChecker checker = new DockerChecker();
        hosts.forEach((host, docker) -> checker.host(host, docker, mustRun, attached, isSettled));
        checker.reserved.stream()
                .filter(checker.holders::containsKey)
                .forEach(address -> checker.differences.add("a container has " + address));
        for (Host host : hosts.keySet()) {
            List<String> served =
                    host.get("/status/dns")
                            .lines()
                            .map(line -> line.split(" +"))
                            .map(fields -> fields[0] + " " + fields[1])
                            .sorted()
                            .toList();
            checker.expect(host.nickname() + " names", List.copyOf(checker.names), served);
        }
        return checker.differences;
    }

    /** All containers of a host, as {@code docker inspect} shows them. */
    static List<JsonNode> containers(Docker docker) {
        List<String> inspect = new ArrayList<>(List.of("container", "inspect"));
        inspect.addAll(docker.docker("ps", "-aq").orFail().lines().toList());
        return inspect.size() == 2
                ? List.of()
                : parse(docker.docker(inspect.toArray(String[]::new)).stdout());
    }

    private void host(
            Host host, Docker docker, Set<String> mustRun, Set<String> attached, boolean settled) {
        Set<String> addresses = new TreeSet<>();
        Set<String> ports = new TreeSet<>();
        Set<String> kept = new TreeSet<>();
        for (JsonNode container : containers(docker)) {
            String id = container.path("Id").asText();
            if (container.path("State").path("Pid").asInt() != 0) {
                addresses.addAll(running(host, container, attached.contains(id), ports));
                if (awaitsAttach(container) && !attached.contains(id)) {
                    kept.addAll(addresses(host.get("/ip/" + id)));
                }
            } else if (mustRun.contains(id)) {
                differences.add(container.path("Name") + " is down: " + container.path("State"));
            }
        }
        Set<String> veths = new TreeSet<>();
        for (JsonNode link : parse(host.namespace().run("ip", "-j", "link").orFail())) {
            String name = link.path("ifname").asText();
            if (name.matches("vethw(l|g|epl|epg).*")) {
                boolean isPort = link.path("master").asText().equals("weave");
                veths.add(isPort ? link.path("ifindex").asText() : name);
            }
        }
        expect(host.nickname() + " veths", ports, veths);

        for (String name : NETWORKS) {
            List<JsonNode> found = parse(docker.docker("network", "inspect", name).stdout());
            if (found.isEmpty() && name.equals("weave")) {
                differences.add(host.nickname() + " has no network weave");
            }
            for (JsonNode network : found) {
                JsonNode config = network.path("IPAM").path("Config").path(0);
                String text = config.path("Gateway") + " " + config.path("AuxiliaryAddresses");
                addresses(text).stream()
                        .filter(address -> !address.endsWith(".0"))
                        .forEach(address -> {
                            reserved.add(address);
                            addresses.add(address);
                        });
            }
        }
        Set<String> allocated = addresses(host.get("/ip"));
        kept.removeAll(addresses);
        allocated.removeAll(kept);
        if (!settled) {
            allocated.retainAll(addresses);
        }
        expect(host.nickname() + " addresses", addresses, allocated);
    }

    /** A container that was attached by command keeps its address if it restarts within 30 s. */
    private static boolean awaitsAttach(JsonNode container) {
        JsonNode config = container.path("Config");
        return config.path("Hostname").asText().endsWith(".weave.local")
                && !config.path("Labels").has("WEAVE_CIDR");
    }

    /** Adds a running container's names and ports, and returns its addresses. */
    private Set<String> running(
            Host host, JsonNode container, boolean isAttached, Set<String> ports) {
        String name = container.path("Name").asText().substring(1);
        Set<String> listed = new TreeSet<>();
        for (String network : NETWORKS) {
            JsonNode endpoint = container.path("NetworkSettings").path("Networks").path(network);
            for (String address : addresses(endpoint.path("IPAddress").asText())) {
                listed.add(address);
                names.add(name + " " + address);
                endpoint.path("Aliases")
                        .valueStream()
                        .map(JsonNode::asText)
                        .filter(alias -> alias.startsWith("alias"))
                        .forEach(alias -> names.add(alias + " " + address));
            }
        }
        Set<String> configured = new TreeSet<>();
        Set<String> byAttach = new TreeSet<>();
        String namespace = "--net=/proc/" + container.path("State").path("Pid") + "/ns/net";
        for (JsonNode link :
                parse(host.namespace().run("nsenter", namespace, "ip", "-j", "addr").stdout())) {
            String device = link.path("ifname").asText();
            if (device.startsWith("ethwe")) {
                ports.add(link.path("link_index").asText());
                (device.equals("ethwe") ? byAttach : configured)
                        .addAll(addresses(link.findValuesAsText("local").toString()));
            }
        }
        expect(name + " on Docker's networks", listed, configured);
        JsonNode config = container.path("Config");
        boolean needsAttach = isAttached || config.path("Labels").has("WEAVE_CIDR");
        expect(name + " attachments", needsAttach ? 1 : 0, byAttach.size());
        configured.addAll(byAttach);
        String hostname = config.path("Hostname").asText();
        for (String address : configured) {
            if (hostname.endsWith(".weave.local")) {
                names.add(hostname.replace(".weave.local", " ") + address);
            }
            String other = holders.put(address, name);
            if (other != null) {
                throw new AssertionError(name + " and " + other + " both have " + address);
            }
        }
        return configured;
    }

    private void expect(String subject, Object expected, Object actual) {
        if (!expected.equals(actual)) {
            differences.add(subject + ": expected " + expected + ", found " + actual);
        }
    }

    private static Set<String> addresses(String text) {
        Set<String> found = new TreeSet<>();
        ADDRESS.matcher(text).results().forEach(match -> found.add(match.group()));
        return found;
    }

    private static List<JsonNode> parse(String array) {
        try {
            return JSON.readTree(array).valueStream().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
