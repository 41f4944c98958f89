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

/** Compares the daemon's settings, and what it can do, with what the cluster wishes. */
public final class ClusterCheckup {
    /** One of them, and how many more there are: the server counts, and sends next to nothing. */
    private static final String POLICIES = "/apis/networking.k8s.io/v1/networkpolicies?limit=1";

    private static final String KUBEADM =
            "/api/v1/namespaces/kube-system/configmaps/kubeadm-config";

    private static final int FORBIDDEN = 403;
    private static final JsonMapper JSON = new JsonMapper();

    private final ApiClient api;
    private final Cidr range;
    private final boolean hasPolicies;

    /**
     * @param range the addresses of pods
     * @param hasPolicies whether network policies are enforced
     */
    public ClusterCheckup(ApiClient api, Cidr range, boolean hasPolicies) {
        this.api = api;
        this.range = range;
        this.hasPolicies = hasPolicies;
    }

    /**
     * Looks. What the cluster does not have, or we may not see, is passed over.
     *
     * @throws IOException if the API server does not answer
     */
    public List<Finding> look() throws IOException {
        List<Finding> findings = new ArrayList<>();
        long policies = hasPolicies ? 0 : readable(POLICIES, ClusterCheckup::count, 0L);
        if (policies > 0) {
            findings.add(
                    Finding.warn(
                            "PoliciesNotEnforced",
                            "networkpolicies",
                            "network policies are not enforced; the cluster has " + policies,
                            "start weaved with --expect-npc"));
        }
        String configuration =
                readable(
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
                            "pods get addresses of "
                                    + range
                                    + ", but kubeadm was told "
                                    + pods.getFirst()
                                    + ": set IPALLOC_RANGE to that before there are pods",
                            ""));
        }
        for (Cidr services : networks(networking.path("serviceSubnet").asText(""))) {
            if (services.range().overlaps(range.range())) {
                findings.add(
                        Finding.warn(
                                "ServiceRangeOverlaps",
                                services.toString(),
                                "addresses of pods, "
                                        + range
                                        + ", are addresses of services, too: "
                                        + services,
                                "set IPALLOC_RANGE to another range before there are pods"));
            }
        }
    }

    private boolean isRangeIn(Cidr pods) {
        return pods.range().overlaps(range.range()) && pods.prefixLength() <= range.prefixLength();
    }

    /** Those of IPv4. */
    private static List<Cidr> networks(String list) {
        List<Cidr> networks = new ArrayList<>();
        for (String each : list.split(",")) {
            try {
                networks.add(Cidr.parseIpv4(each.strip()));
            } catch (IllegalArgumentException _) {
                // None, or one of IPv6.
            }
        }
        return networks;
    }

    private static long count(JsonParser in) throws IOException {
        JsonNode list = JSON.readTree(in);
        return list.path("items").size() + list.at("/metadata/remainingItemCount").asLong(0);
    }

    private <T> T readable(String path, ApiClient.Reader<T> reader, T otherwise)
            throws IOException {
        try {
            return api.find(path, reader).orElse(otherwise);
        } catch (ApiException refused) {
            if (refused.status() == FORBIDDEN) {
                return otherwise;
            }
            throw refused;
        }
    }
}
