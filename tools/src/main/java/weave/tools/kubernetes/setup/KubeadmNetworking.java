package weave.tools.kubernetes.setup;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import weave.core.policy.AddressPrefix;
import weave.gossip.ipam.Cidr;
import weave.tools.kubernetes.api.ApiClient;
import weave.tools.kubernetes.api.ApiException;

/** The address ranges in kubeadm's ConfigMap, as comma-separated lists. */
public record KubeadmNetworking(String podSubnet, String serviceSubnet) {
    private static final KubeadmNetworking NONE = new KubeadmNetworking("", "");
    private static final String PATH = "/api/v1/namespaces/kube-system/configmaps/kubeadm-config";

    /**
     * The lists are empty if the ConfigMap is missing, forbidden or malformed.
     *
     * @throws IOException if the API server does not respond
     */
    public static KubeadmNetworking read(ApiClient api) throws IOException {
        ApiClient.BodyReader<KubeadmNetworking> reader =
                in ->
                        parse(
                                new JsonMapper()
                                        .<JsonNode>readTree(in)
                                        .at("/data/ClusterConfiguration")
                                        .asText());
        return ApiClient.emptyOn(ApiException.FORBIDDEN, () -> api.find(PATH, reader).orElse(NONE))
                .orElse(NONE);
    }

    private static KubeadmNetworking parse(String yaml) {
        try {
            JsonNode networking = new YAMLMapper().readTree(yaml).path("networking");
            return new KubeadmNetworking(
                    networking.path("podSubnet").asText(""),
                    networking.path("serviceSubnet").asText(""));
        } catch (JsonProcessingException _) {
            return NONE;
        }
    }

    /** The networks of {@code serviceSubnet}. */
    public List<AddressPrefix> serviceRanges() {
        return networks(serviceSubnet).stream()
                .flatMap(network -> AddressPrefix.parse(network.toString()).stream())
                .toList();
    }

    static List<Cidr> ipv4(String list) {
        return networks(list).stream().filter(Cidr::isIpv4).toList();
    }

    static List<Cidr> ipv6(String list) {
        return networks(list).stream().filter(network -> !network.isIpv4()).toList();
    }

    private static List<Cidr> networks(String list) {
        List<Cidr> networks = new ArrayList<>();
        for (String each : list.split(",")) {
            try {
                networks.add(Cidr.parse(each.strip()).network());
            } catch (IllegalArgumentException _) {
                // Empty, or a headless service's "None".
            }
        }
        return networks;
    }
}
