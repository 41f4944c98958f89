package weave.tools.kubernetes.cluster;

import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import weave.core.policy.Workload;
import weave.tools.kubernetes.api.ApiClient;
import weave.tools.kubernetes.api.JsonFields;
import weave.tools.policy.source.InheritedPods;

/**
 * Lists the pods of this node at the API server.
 *
 * @param configuredName the node's name; empty to find the node by this host's addresses
 */
public record NodePods(ApiClient api, Optional<String> configuredName)
        implements InheritedPods.Lister {

    @Override
    public List<Workload> list() throws IOException {
        String node = nodeName();
        String selector = URLEncoder.encode("spec.nodeName=" + node, StandardCharsets.UTF_8);
        Interner interner = new Interner();
        List<Workload> pods = new ArrayList<>();
        forEachItem(
                "/api/v1/pods?fieldSelector=" + selector,
                in -> PodParser.readOnNode(in, interner, node).ifPresent(pods::add));
        return pods;
    }

    private String nodeName() throws IOException {
        if (configuredName.isPresent()) {
            return configuredName.get();
        }
        Map<String, ClusterNode> nodes = new HashMap<>();
        forEachItem(
                "/api/v1/nodes?resourceVersion=0",
                in -> ClusterNode.read(in).object().ifPresent(one -> nodes.put(one.name(), one)));
        return LocalNode.find(nodes, Optional.empty(), LocalNode.addresses())
                .map(ClusterNode::name)
                .orElseThrow(
                        () -> new IOException("no node has this host's address; set NODE_NAME"));
    }

    @FunctionalInterface
    private interface ItemReader {
        void read(JsonParser in) throws IOException;
    }

    private void forEachItem(String path, ItemReader reader) throws IOException {
        api.get(
                path,
                in -> {
                    in.nextToken();
                    JsonFields.inField(
                            in,
                            "items",
                            () -> JsonFields.forEachElement(in, () -> reader.read(in)));
                    return null;
                });
    }
}
