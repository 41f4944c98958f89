package weave.tools.kubernetes.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.Ipv6Mapping;
import weave.tools.daemon.findings.Finding;
import weave.tools.kubernetes.FakeApiServer;
import weave.tools.kubernetes.FakeCluster;
import weave.tools.kubernetes.api.ApiClient;

class ClusterConfigCheckTest {
    private static List<Finding> look(FakeApiServer.Handler cluster, String range)
            throws IOException {
        try (FakeApiServer api = FakeApiServer.start(cluster)) {
            return new ClusterConfigCheck(
                            new ApiClient(api.access()),
                            Cidr.parseIpv4(range),
                            false,
                            Optional.of(
                                    new Ipv6Mapping(Cidr.parse("fd00::/56"), Cidr.parse(range))))
                    .run();
        }
    }

    @Test
    void shouldFindNothingWhenObjectsAreMissingOrForbidden() throws IOException {
        assertEquals(List.of(), look(new FakeCluster(), "10.32.0.0/12"));
        assertEquals(List.of(), look((_, answer) -> answer.whole(403, "{}"), "10.32.0.0/12"));
    }

    @Test
    void shouldCountPoliciesWithoutListingThemAll() throws IOException {
        FakeCluster cluster = new FakeCluster();
        cluster.put(
                "/apis/networking.k8s.io/v1/networkpolicies",
                "{\"metadata\":{\"remainingItemCount\":41},\"items\":[{}]}");
        cluster.put(
                "/apis/policy.networking.k8s.io/v1alpha2/clusternetworkpolicies",
                "{\"items\":[{}]}");

        assertEquals(
                List.of(
                        Finding.warn(
                                "PoliciesNotEnforced",
                                "networkpolicies",
                                "network policies are not enforced; the cluster has 43",
                                "start weaved with --expect-npc")),
                look(cluster, "10.32.0.0/12"));
    }

    @Test
    void shouldSayNothingOfPoliciesWhenTheyAreEnforced() throws IOException {
        FakeCluster cluster = new FakeCluster();
        cluster.put("/apis/networking.k8s.io/v1/networkpolicies", "{\"items\":[{}]}");
        try (FakeApiServer api = FakeApiServer.start(cluster)) {
            Cidr range = Cidr.parseIpv4("10.32.0.0/12");
            assertEquals(
                    List.of(),
                    new ClusterConfigCheck(
                                    new ApiClient(api.access()), range, true, Optional.empty())
                            .run());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "10.43.0.1,10.43.0.10,10.32.0.0/12,10.43.0.1",
        "10.96.0.1,10.100.7.9,10.100.0.0/16,10.100.7.9",
        "10.43.0.1,None,10.42.0.0/16,",
        "fd00::1,10.43.0.10,10.32.0.0/12,10.43.0.10"
    })
    void shouldCompareTheAddressesOfServicesWhenKubeadmIsAbsent(
            String apiService, String other, String range, String example) throws IOException {
        String list = "{\"items\":[{\"spec\":{}},{\"spec\":{\"clusterIPs\":[\"%s\"]}}]}";
        FakeCluster cluster = new FakeCluster();
        cluster.put("/api/v1/namespaces/default/services", list.replace("%s", apiService));
        cluster.put("/api/v1/services", list.replace("%s", other));
        String overlap = "the pod range " + range + " overlaps the addresses of services, such as ";

        assertEquals(
                example == null ? List.of() : List.of(overlap + example),
                look(cluster, range).stream()
                        .map(Finding::message)
                        .map(text -> text.split(":", 2)[0])
                        .toList());
    }

    @ParameterizedTest
    @CsvSource({
        "10.32.0.0/12,10.96.0.0/12,",
        "'fd00::/48,10.0.0.0/8',fd01::/108,",
        "fd02::/48,fd01::/108,PodRangeDiffers",
        "10.244.0.0/16,10.96.0.0/12,PodRangeDiffers",
        "10.32.0.0/16,10.96.0.0/12,PodRangeDiffers",
        "10.32.0.0/12,10.40.0.0/16,ServiceRangeOverlaps"
    })
    void shouldCompareRangesWithThoseOfKubeadm(String pods, String services, String reason)
            throws IOException {
        FakeCluster cluster = new FakeCluster();
        String networking = "podSubnet: " + pods + "\\n  serviceSubnet: " + services;
        cluster.put(
                "/api/v1/namespaces/kube-system/configmaps/kubeadm-config",
                "{\"data\":{\"ClusterConfiguration\":\"apiServer: {}\\nnetworking:\\n  "
                        + networking
                        + "\"}}");

        assertEquals(
                reason == null ? List.of() : List.of(reason),
                look(cluster, "10.32.0.0/12").stream().map(Finding::reason).toList());
    }
}
