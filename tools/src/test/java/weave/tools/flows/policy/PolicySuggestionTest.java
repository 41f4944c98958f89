package weave.tools.flows.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.tools.flows.policy.ReportFixture.HOSTS;
import static weave.tools.flows.policy.ReportFixture.ONE;
import static weave.tools.flows.policy.ReportFixture.SUCCESS;
import static weave.tools.flows.policy.ReportFixture.TWO;
import static weave.tools.flows.policy.ReportFixture.external;
import static weave.tools.flows.policy.ReportFixture.service;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.tools.flows.model.Flow;
import weave.tools.flows.model.FlowCounts;
import weave.tools.flows.model.FlowEnd;
import weave.tools.flows.model.Gateways;

/** Each suggestion must also be valid without warnings, and allow the traffic that it came from. */
class PolicySuggestionTest {
    private final ReportFixture mesh = new ReportFixture();
    @TempDir private Path folder;

    private String suggest(String scope) throws IOException {
        String yaml = mesh.suggest(scope);
        assertEquals(List.of(), mesh.blockedBy(yaml, HOSTS, folder), yaml);
        return yaml;
    }

    private static void assertHas(String yaml, String... parts) {
        Stream.of(parts).forEach(part -> assertTrue(yaml.contains(part), part + " in\n" + yaml));
    }

    private static void assertLacks(String yaml, String... parts) {
        Stream.of(parts).forEach(part -> assertFalse(yaml.contains(part), part + " in\n" + yaml));
    }

    @Test
    void shouldAllowForwardedTrafficAtAGatewayWhenOnlyItsNamespaceIsRequested() throws IOException {
        FlowEnd gateway = mesh.pod("infra/vpn", "app=vpn");
        FlowEnd web = mesh.pod("shop/web", "app=web");
        mesh.call(web, ReportFixture.external("192.168.7.1"), 80);
        mesh.call(ReportFixture.external("192.168.7.1"), web, 443);
        String withoutGateway = suggest("");
        mesh.flows.set(0, mesh.flows.get(0).through(Gateways.entering(gateway)));
        mesh.flows.set(1, mesh.flows.get(1).through(Gateways.leaving(gateway)));

        assertEquals(2, mesh.blockedBy(withoutGateway, HOSTS, folder).size());
        assertHas(suggest("infra"), "port: 80}", "port: 443}", "--source-exempt");
        assertLacks(suggest("infra"), "192.168.7.1");
        assertLacks(suggest("shop"), "vpn");
    }

    @Test
    void shouldAllowTheTrafficAndDnsWhenNoLookupWasSeen() throws IOException {
        FlowEnd api = mesh.pod("shop/api", "app=api", "pod-template-hash=x1", "version=v1");
        mesh.call(mesh.pod("front/web", "app=web"), api, 80);
        mesh.call(ONE, api, 8081);
        mesh.call(api, service("192.0.2.1", "192.0.2.2"), 6443);
        assertEquals(
                """
                # test
                ---
                apiVersion: networking.k8s.io/v1
                kind: NetworkPolicy
                metadata:
                  name: observed-api
                  namespace: shop
                spec:
                  podSelector: {matchLabels: {app: api}}
                  policyTypes: [Ingress, Egress]
                  ingress:
                  - from:
                    - podSelector: {matchLabels: {app: web}}
                      namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: front}}
                    ports:
                    - {protocol: TCP, port: 80}
                  egress:
                  - to:
                    - podSelector: {matchLabels: {k8s-app: kube-dns}}
                      namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: kube-system}}
                    ports:
                    - {protocol: TCP, port: 53}
                    - {protocol: UDP, port: 53}
                  - to:
                    - ipBlock: {cidr: 192.0.2.1/32}
                    - ipBlock: {cidr: 192.0.2.2/32}
                    ports:
                    - {protocol: TCP, port: 6443}
                """,
                suggest("shop"));
    }

    @Test
    void shouldAllowTheBridgeAddressWhenOnlyTheClientReportedMasquerading() throws IOException {
        FlowEnd host = FlowEnd.of(FlowEnd.Kind.HOST, "two", List.of());
        mesh.masquerade(mesh.pod("shop/web", "app=web"), host, mesh.pod("shop/db", "app=db"), 80);
        assertHas(suggest(""), "10.40.0.2/32", "- podSelector: {matchLabels: {app: web}}");
    }

    private FlowEnd compose(String project, String service) {
        String prefix = "com.docker.compose.";
        return mesh.container(
                project + "/" + service,
                prefix + "project=" + project,
                prefix + "service=" + service,
                prefix + "container-number=1",
                prefix + "config-hash=abc");
    }

    @Test
    void shouldKeepProjectsApartWhenTheirServicesHaveTheSameNames() throws IOException {
        FlowEnd db = compose("shop", "db");
        mesh.call(compose("shop", "web"), db, 5432);
        FlowEnd stranger = compose("blog", "web");
        assertHas(suggest("default"), "observed-blog-web", "blog/web had no successful traffic");
        String yaml = suggest("shop");
        assertHas(yaml, "observed-shop-db", "namespace: default", "10.40.0.1/32", "10.40.0.2/32");
        assertLacks(yaml, "blog", "number", "hash", "names:");
        mesh.call(stranger, db, 5432);
        assertEquals(1, mesh.blockedBy(yaml, HOSTS, folder).size());
    }

    @Test
    void shouldSelectByNameWhenContainersHaveNoDistinctLabels() throws IOException {
        mesh.call(mesh.container("/a", "env=prod"), mesh.container("/b", "env=prod"), 80);
        mesh.call(mesh.container("/C_", "maintainer=x", "url=http://x"), mesh.pod("cni/d"), 80);
        assertHas(suggest(""), "names: [a-1]", "{names: [C_-3]}", "namespaceSelector: {}");
    }

    @Test
    void shouldUseExpressionsWhenLabelValuesDoNotSuffice() throws IOException {
        FlowEnd job = mesh.pod("shop/backup", "job-name=backup-29000000");
        mesh.running.remove(job);
        mesh.call(job, mesh.pod("shop/web", "app=web"), 80);
        mesh.pod("shop/canary", "app=web", "track=canary");
        String yaml = suggest("");
        assertHas(
                yaml,
                "{key: track, operator: DoesNotExist}",
                "{app: web, track: canary}",
                "{key: job-name, operator: Exists}",
                "shop/backup is not running");
        assertLacks(yaml, "29000000", "Also selects");
    }

    @Test
    void shouldUseCommonLabelsWhenAPodWasReplaced() throws IOException {
        FlowEnd old = mesh.pod("shop/db", "app=db", "role=primary");
        mesh.running.remove(old);
        mesh.pod("shop/db", "app=db", "role=standby");
        mesh.call(mesh.pod("shop/web", "app=web").withoutDetails(), old, 5432);
        String yaml = suggest("");
        assertHas(yaml, "- podSelector: {matchLabels: {app: web}}");
        assertLacks(yaml, "role", "idle");
    }

    @Test
    void shouldSaySoWhenPodsCannotBeToldApart() throws IOException {
        FlowEnd web = mesh.pod("shop/a", "app=web");
        mesh.call(mesh.pod("shop/bare"), mesh.pod("shop/b", "app=web"), 80);
        FlowEnd ended = mesh.pod("shop/ended");
        mesh.running.remove(ended);
        mesh.call(ended, web, 80);
        String yaml = suggest("");
        assertHas(yaml, "Also selects shop/b", "No policy for shop/bare", "10.32.0.2/32");
        assertLacks(yaml, "names:", "10.32.0.4");
    }

    @Test
    void shouldNotIsolateAWorkloadWhenItIsVitalOrUnobserved() throws IOException {
        mesh.call(
                mesh.pod("kube-system/metrics", "app=metrics"),
                mesh.pod("kube-system/dns", "k8s-app=kube-dns"),
                53);
        mesh.pod("shop/quiet", "app=quiet");
        mesh.gap("one", "timeout");
        assertLacks(suggest(""), "observed-");
        assertHas(suggest("kube-system"), "observed-metrics", "No policy for kube-system/dns");
    }

    @Test
    void shouldWriteNoRuleWhenTrafficFailedOrWasAScan() throws IOException {
        FlowEnd web = mesh.pod("shop/web", "app=web");
        FlowEnd db = mesh.pod("shop/db", "app=db");
        for (int port = 1000; port < 1020; port++) {
            mesh.call(web, db, "TCP", port, new FlowCounts(1, port == 1005 ? 0 : 1, 4, 200));
            mesh.call(db, web, "UDP", port, new FlowCounts(1, 0, 1, 50));
        }
        mesh.deny(web, db, 1100);
        mesh.call(web, db, "UDP", 7000, new FlowCounts(1, 0, 2, 100));
        mesh.call(web, db, 0);
        mesh.call(web, FlowEnd.OVERFLOW, "", Flow.MANY_PORTS, SUCCESS);
        mesh.call(web, db, 5432);
        mesh.call(web, db, "TCP", 6379, new FlowCounts(0, 0, 2, 200));
        String yaml = suggest("");
        assertHas(
                yaml,
                "port: 5432",
                "port: 7000",
                "port: 6379",
                "shop/db: TCP/1005",
                "shop/db: ICMP");
        assertLacks(yaml, "port: 1", "port: 0", "port: -");
    }

    @Test
    void shouldAllowTheInternetWhenManyPublicClientsConnected() throws IOException {
        FlowEnd web = mesh.pod("shop/web", "app=web");
        IntStream.range(0, 40).forEach(i -> mesh.call(external("203.0.113." + i), web, 443));
        mesh.call(web, external("2001:db8::1"), 443);
        String yaml = suggest("");
        assertHas(yaml, "{cidr: 0.0.0.0/0, except: [10.0.0.0/8,", "\"2001:db8::1/128\"");
        assertLacks(yaml, "203.0.113");
    }

    @Test
    void shouldKeepTextAsTextWhenItLooksLikeYaml() throws IOException {
        mesh.pod("123/a\n---\nkind: x", "app=no", "tier=1e3");
        assertHas(suggest(""), "namespace: \"123\"", "{app: \"no\", tier: \"1e3\"}", "a?---?kind");
    }

    @Test
    void shouldPassItsCheckInAnyOrderWhenTrafficIsRandom() throws IOException {
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            ReportFixture sample = randomTraffic(random, seed % 2 == 0);
            String scope = pick(random, List.of("", "a", "default"));
            String yaml = sample.suggest(scope);
            assertEquals(List.of(), sample.blockedBy(yaml, HOSTS, folder), seed + "\n" + yaml);
            Collections.shuffle(sample.flows, random);
            Collections.shuffle(sample.running, random);
            assertEquals(yaml, sample.suggest(scope), "seed " + seed);
        }
    }

    private static ReportFixture randomTraffic(Random random, boolean isCluster) {
        ReportFixture sample = new ReportFixture();
        List<FlowEnd> ends = new ArrayList<>(List.of(ONE, TWO, external("203.0.113.1")));
        for (int i = 0; i < 12; i++) {
            String workload = pick(random, List.of("a/w", "b/w")) + random.nextInt(4);
            String[] labels =
                    Stream.of("app=", "env=", "version=", "x-hash=")
                            .filter(_ -> random.nextInt(3) > 0)
                            .map(key -> key + pick(random, List.of("x", "x", "on", "1", "", "a b")))
                            .toArray(String[]::new);
            ends.add(
                    isCluster && i > 1
                            ? sample.pod(workload, labels)
                            : sample.container(workload, labels));
        }
        sample.running.removeIf(_ -> random.nextInt(5) == 0);
        for (int i = 0; i < 20; i++) {
            String protocol = pick(random, List.of("TCP", "UDP", "SCTP"));
            sample.call(
                    pick(random, ends),
                    pick(random, ends),
                    protocol,
                    50 + random.nextInt(6),
                    SUCCESS);
        }
        sample.masquerade(pick(random, ends), TWO, ends.getLast(), 80);
        sample.call(pick(random, ends), service("10.32.0.5", "192.0.2.2"), 443);
        return sample;
    }

    @Test
    void shouldBlockEverythingElseWhenLabelsAreDistinct() throws IOException {
        Random random = new Random(1);
        IntStream.range(0, 12).forEach(i -> mesh.pod("n" + i % 3 + "/w" + i, "app=w" + i / 3));
        for (FlowEnd from : mesh.running) {
            mesh.running.forEach(
                    to -> IntStream.of(80, 81, 82).forEach(port -> mesh.call(from, to, port)));
        }
        List<Flow> unseen = mesh.flows.stream().filter(_ -> random.nextInt(5) > 0).toList();
        mesh.flows.removeAll(unseen);
        String yaml = suggest("");
        mesh.flows.addAll(unseen);
        assertEquals(unseen.size(), mesh.blockedBy(yaml, HOSTS, folder).size());
    }

    private static <T> T pick(Random random, List<T> all) {
        return all.get(random.nextInt(all.size()));
    }
}
