package weave.tools.kubernetes.setup;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.Ipv6Mapping;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;
import weave.tools.kubernetes.api.ApiClient;
import weave.tools.kubernetes.api.ApiException;
import weave.tools.kubernetes.api.JsonFields;
import weave.tools.kubernetes.api.TierApi;

/** Compares the daemon's settings and capabilities with the cluster's configuration. */
public final class ClusterConfigCheck {
    /** Fetches one policy and the server's count of the rest, which keeps the response small. */
    private static final String POLICIES = "/apis/networking.k8s.io/v1/networkpolicies?limit=1";

    /** Has the first address of the service range. It is listed, as the daemon may not get it. */
    private static final String API_SERVICE =
            "/api/v1/namespaces/default/services?fieldSelector=metadata.name%3Dkubernetes";

    /** Their addresses are spread over the service range, which may enclose the pod range. */
    private static final String SOME_SERVICES = "/api/v1/services?limit=50";

    private static final JsonMapper JSON = new JsonMapper();

    private final ApiClient api;
    private final Cidr range;
    private final boolean hasPolicies;
    private final Optional<Ipv6Mapping> ipv6;

    /**
     * @param range the address range of pods
     * @param hasPolicies whether network policies are enforced
     */
    public ClusterConfigCheck(
            ApiClient api, Cidr range, boolean hasPolicies, Optional<Ipv6Mapping> ipv6) {
        this.ipv6 = ipv6;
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
        long policies = hasPolicies ? 0 : countPolicies();
        if (policies > 0) {
            findings.add(
                    Finding.warn(
                            Reasons.POLICIES_NOT_ENFORCED,
                            "networkpolicies",
                            "network policies are not enforced; the cluster has " + policies,
                            "start weaved with --expect-npc"));
        }
        KubeadmNetworking networking = KubeadmNetworking.read(api);
        compare(networking, findings);
        KubeadmNetworking.ipv6(networking.podSubnet()).stream()
                .findFirst()
                .flatMap(this::compareIpv6)
                .ifPresent(findings::add);
        if (findings.stream()
                .noneMatch(finding -> finding.reason().equals(Reasons.SERVICE_RANGE_OVERLAPS))) {
            serviceInRange().ifPresent(one -> findings.add(overlap(range, "such as " + one)));
        }
        return findings;
    }

    private long countPolicies() throws IOException {
        long policies = readIfPermitted(POLICIES, ClusterConfigCheck::count, 0L);
        for (String version : TierApi.VERSIONS) {
            try {
                String path = TierApi.path(version) + "?limit=1";
                return policies + api.get(path, ClusterConfigCheck::count);
            } catch (ApiException _) {
                // Not served, or unreadable, which must not prevent the other checks.
            }
        }
        return policies;
    }

    /** Finds an overlap in clusters that do not publish their service range, such as k3s. */
    private Optional<String> serviceInRange() throws IOException {
        for (String path : List.of(API_SERVICE, SOME_SERVICES)) {
            for (Cidr address :
                    readIfPermitted(path, ClusterConfigCheck::clusterIps, List.<Cidr>of())) {
                if (address.range().overlaps(range.range())) {
                    return Optional.of(address.addressText());
                }
            }
        }
        return Optional.empty();
    }

    /** The IPv4 addresses in a list of services. */
    private static List<Cidr> clusterIps(JsonParser in) throws IOException {
        List<Cidr> addresses = new ArrayList<>();
        JsonFields.ValueReader address =
                () -> addresses.addAll(KubeadmNetworking.ipv4(in.getText() + "/32"));
        JsonFields.ValueReader spec =
                () ->
                        JsonFields.inField(
                                in, "clusterIPs", () -> JsonFields.forEachElement(in, address));
        JsonFields.ValueReader service = () -> JsonFields.inField(in, "spec", spec);
        in.nextToken();
        JsonFields.inField(in, "items", () -> JsonFields.forEachElement(in, service));
        return addresses;
    }

    private Finding overlap(Cidr subject, String services) {
        return Finding.warn(
                Reasons.SERVICE_RANGE_OVERLAPS,
                subject.toString(),
                "the pod range " + range + " overlaps the addresses of services, " + services,
                "set IPALLOC_RANGE to the cluster's pod CIDR (on k3s and RKE2, by default"
                        + " 10.42.0.0/16) before creating pods");
    }

    private void compare(KubeadmNetworking networking, List<Finding> findings) {
        List<Cidr> pods = KubeadmNetworking.ipv4(networking.podSubnet());
        if (!pods.isEmpty() && pods.stream().noneMatch(this::isRangeIn)) {
            findings.add(
                    Finding.warn(
                            Reasons.POD_RANGE_DIFFERS,
                            range.toString(),
                            "pod addresses are allocated from "
                                    + range
                                    + ", but kubeadm's podSubnet is "
                                    + pods.getFirst()
                                    + ": set IPALLOC_RANGE to it before creating pods",
                            ""));
        }
        for (Cidr services : KubeadmNetworking.ipv4(networking.serviceSubnet())) {
            if (services.range().overlaps(range.range())) {
                findings.add(overlap(services, services.toString()));
            }
        }
    }

    private boolean isRangeIn(Cidr pods) {
        return pods.range().overlaps(range.range()) && pods.prefixLength() <= range.prefixLength();
    }

    private Optional<Finding> compareIpv6(Cidr pods) {
        if (ipv6.filter(own -> own.block().isWithin(pods)).isPresent()) {
            return Optional.empty();
        }
        String actual =
                ipv6.map(own -> "pod addresses are allocated from " + own.block())
                        .orElse("pods get no IPv6 address");
        return Optional.of(
                Finding.warn(
                        Reasons.POD_RANGE_DIFFERS,
                        pods.toString(),
                        actual + ", but kubeadm's podSubnet is " + pods,
                        Ipv6Mapping.objection(pods, range)
                                .map(wanted -> "the podSubnet must be " + wanted)
                                .orElse(
                                        "enable IPv6 on the node, unset IPV6_PREFIX and restart"
                                                + " weaved")));
    }

    private static long count(JsonParser in) throws IOException {
        JsonNode list = JSON.readTree(in);
        return list.path("items").size() + list.at("/metadata/remainingItemCount").asLong(0);
    }

    private <T> T readIfPermitted(String path, ApiClient.BodyReader<T> reader, T fallback)
            throws IOException {
        return ApiClient.emptyOn(
                        ApiException.FORBIDDEN, () -> api.find(path, reader).orElse(fallback))
                .orElse(fallback);
    }
}
