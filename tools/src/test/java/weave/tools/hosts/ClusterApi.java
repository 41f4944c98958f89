package weave.tools.hosts;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import weave.tools.kubernetes.FakeApiServer;
import weave.tools.kubernetes.FakeCluster;
import weave.tools.kubernetes.FakePolicyObjects;

/** A cluster that has hosts of a lab as its nodes, and has them enforce its network policies. */
final class ClusterApi implements AutoCloseable {
    /** What the daemons share out; tests give pods other addresses, so that they know them. */
    static final String RANGE = "10.64.0.0/16";

    private static final JsonMapper JSON = new JsonMapper();

    private final FakeCluster nodes = new FakeCluster();
    private final FakePolicyObjects lists = new FakePolicyObjects(nodes);
    private final List<FakeApiServer> servers = new ArrayList<>();

    /** What the API server keeps beside nodes. */
    FakePolicyObjects lists() {
        return lists;
    }

    /** Adds a host, which has its cables; returns the flags for its daemon. */
    String[] join(Host host, String... more) throws Exception {
        nodes.node(host.nickname(), host.address());
        FakeApiServer api = host.namespace().call(() -> FakeApiServer.start(lists));
        servers.add(api);
        Path file = host.folder().resolve("kubeconfig");
        Files.writeString(file, api.kubeconfig());
        return Stream.concat(
                        Stream.of(
                                "--ipalloc-range=" + RANGE,
                                "--kubernetes",
                                "--kubeconfig=" + file,
                                "--expect-npc"),
                        Stream.of(more))
                .toArray(String[]::new);
    }

    static ObjectNode namespace(String name, JsonNode labels) {
        ObjectNode namespace = JSON.createObjectNode();
        ObjectNode all = labels.deepCopy();
        all.put("kubernetes.io/metadata.name", name);
        namespace.putObject("metadata").put("name", name).set("labels", all);
        return namespace;
    }

    /**
     * A pod.
     *
     * @param name with its namespace
     * @param labels an object with a text for each
     */
    static ObjectNode pod(String name, JsonNode labels) {
        String[] parts = name.split("/");
        ObjectNode pod = JSON.createObjectNode();
        pod.putObject("metadata")
                .put("namespace", parts[0])
                .put("name", parts[1])
                .set("labels", labels.deepCopy());
        pod.putObject("spec").putArray("containers");
        pod.putObject("status").put("phase", "Running").putArray("podIPs");
        return pod;
    }

    static ObjectNode policy(String name, String spec) {
        String[] parts = name.split("/");
        ObjectNode policy = JSON.createObjectNode();
        policy.putObject("metadata").put("namespace", parts[0]).put("name", parts[1]);
        policy.set("spec", read(spec));
        return policy;
    }

    /** An object that is written like that. */
    static ObjectNode read(String json) {
        try {
            return (ObjectNode) JSON.readTree(json);
        } catch (IOException e) {
            throw new IllegalArgumentException(json, e);
        }
    }

    @Override
    public void close() throws IOException {
        for (FakeApiServer server : servers) {
            server.close();
        }
    }
}
