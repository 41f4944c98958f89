package weave.tools.kubernetes;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import weave.gossip.ipam.Cidr;
import weave.tools.daemon.findings.Finding;

/** Compares the daemon's settings and capabilities with the cluster's configuration. */
public final class ClusterConfigCheck {
    /** Fetches one policy and the server's count of the rest, which keeps the response small. */
    private static final String POLICIES = "/apis/networking.k8s.io/v1/networkpolicies?limit=1";

    private static final String KUBEADM =
            "/api/v1/namespaces/kube-system/configmaps/kubeadm-config";

    private static final int FORBIDDEN = 403;
    private static final JsonMapper JSON = new JsonMapper();

    private final ApiClient api;
    private final Cidr range;
    private final boolean hasPolicies;

    /**
     * @param range the address range of pods
     * @param hasPolicies whether network policies are enforced
     */
    public ClusterConfigCheck(ApiClient api, Cidr range, boolean hasPolicies) {
        this.api = api;
        this.range = range;
        this.hasPolicies = hasPolicies;
    }

    /**
     * Runs the checks. Objects that are missing, or that the daemon may not read, are skipped.
     *
     * @throws IOException if the API server does not respond
     */
    public List<Finding> run() throws IOException {
        List<Finding> findings = new ArrayList<>();
        long policies = hasPolicies ? 0 : readIfPermitted(POLICIES, ClusterConfigCheck::count, 0L);
        if (policies > 0) {
            findings.add(
                    Finding.warn(
                            "PoliciesNotEnforced",
                            "networkpolicies",
                            "network policies are not enforced; the cluster has " + policies,
                            "start weaved with --expect-npc"));
        }
        String configuration =
                readIfPermitted(
                        KUBEADM,
                        in -> JSON.<JsonNode>readTree(in).at("/data/ClusterConfiguration").asText(),
                        "");
        if (!configuration.isBlank()) {
            compare(new YAMLMapper().readTree(configuration).path("networking"), findings);
        }
        return findings;
    }

    private void compare(JsonNode networking, List<Finding> findings) {
        List<Cidr> pods = networks(networking.path("podSubnet").asText(""));
        if (!pods.isEmpty() && pods.stream().noneMatch(this::isRangeIn)) {
            findings.add(
                    Finding.warn(
                            "PodRangeDiffers",
                            range.toString(),
                            "pod addresses are allocated from "
                                    + range
                                    + ", but kubeadm's podSubnet is "
                                    + pods.getFirst()
                                    + ": set IPALLOC_RANGE to it before creating pods",
                            ""));
        }
        for (Cidr services : networks(networking.path("serviceSubnet").asText(""))) {
            if (services.range().overlaps(range.range())) {
                findings.add(
                        Finding.warn(
                                "ServiceRangeOverlaps",
                                services.toString(),
                                "the pod range "
                                        + range
                                        + " overlaps the addresses of services, "
                                        + services,
                                "set IPALLOC_RANGE to another range before creating pods"));
            }
        }
    }

    private boolean isRangeIn(Cidr pods) {
        return pods.range().overlaps(range.range()) && pods.prefixLength() <= range.prefixLength();
    }

    /** The IPv4 networks in a comma-separated list. */
    private static List<Cidr> networks(String list) {
        List<Cidr> networks = new ArrayList<>();
        for (String each : list.split(",")) {
            try {
                networks.add(Cidr.parseIpv4(each.strip()));
            } catch (IllegalArgumentException _) {
                // Empty, or IPv6.
            }
        }
        return networks;
    }

    private static long count(JsonParser in) throws IOException {
        JsonNode list = JSON.readTree(in);
        return list.path("items").size() + list.at("/metadata/remainingItemCount").asLong(0);
    }

    private <T> T readIfPermitted(String path, ApiClient.BodyReader<T> reader, T fallback)
            throws IOException {
        return ApiClient.emptyOn(FORBIDDEN, () -> api.find(path, reader).orElse(fallback))
                .orElse(fallback);
    }
}
