package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static weave.tools.kubernetes.FakePolicyObjects.Kind.SERVICES;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.tools.kubernetes.FakePolicyObjects.Kind;
import weave.tools.kubernetes.ServiceObjects;

/** The site with weaved on both hosts, which learns the services from an API server. */
final class WeavedSite extends HostSite implements AutoCloseable {
    private final ClusterApi api = new ClusterApi();
    private final Map<Host, List<String>> flags = new HashMap<>();
    private final Map<Host, String> gateways = new HashMap<>();
    private final List<String> firstFlags;

    /**
     * @param program of the daemon
     * @param more flags of the first daemons
     */
    WeavedSite(Lab lab, String program, String... more) throws Exception {
        super(lab);
        firstFlags = List.of(more);
        for (Host host : hosts()) {
            flags.put(
                    host,
                    Stream.of(api.join(host.by(program), "--no-dns", "--handover"))
                            .filter(flag -> !flag.equals("--expect-npc"))
                            .toList());
        }
        for (String name : SERVICES) {
            ObjectNode service = ServiceObjects.service(name, clusterIp(name));
            service.withObject("/spec")
                    .put("sessionAffinity", name.equals("sticky") ? "ClientIP" : "None");
            api.lists().put(Kind.SERVICES, service);
        }
        hosts().forEach(host -> host.start(flags(host, more)));
        one.awaitCarriedBy("fastdp", two);
        hosts().forEach(host -> gateways.put(host, host.weave("expose").orFail().strip()));
        populate();
        awaitTranslation();
    }

    String[] flags(Host host, String... more) {
        return Stream.concat(flags.get(host).stream(), Stream.of(more)).toArray(String[]::new);
    }

    /** Waits until both hosts translate {@code plain} at the port. */
    void awaitTranslation() {
        for (Host host : hosts()) {
            Await.until(
                    () -> "translation in " + host.get("/status"),
                    Host.SOON,
                    () -> host.metric("weave_services_translated") > 0);
        }
    }

    @Override
    void plug(Host host, NetworkNamespace pod, String address) {
        String form = "no-dns=true&container=%s&address=%s/16".formatted(pod.name(), address);
        HttpAnswer answer = host.http("POST", "/attach", form);
        assertEquals(200, answer.code(), answer.toString());
    }

    @Override
    String gateway(Host host) {
        return gateways.get(host);
    }

    @Override
    void endpointsChanged(String service, Map<String, State> now) {
        List<ObjectNode> endpoints = new ArrayList<>();
        now.forEach((pod, state) -> {
            ObjectNode endpoint =
                    ServiceObjects.endpoint(address(pod), pod, hostOf(pod).nickname());
            endpoint.putObject("conditions")
                    .put("ready", state == State.READY)
                    .put("terminating", state == State.DRAINING);
            endpoints.add(endpoint);
        });
        api.lists()
                .put(
                        Kind.SLICES,
                        ServiceObjects.slice(service, endpoints.toArray(ObjectNode[]::new)));
    }

    @Override
    public void handOver() {
        handOver(one, firstFlags.toArray(String[]::new));
    }

    void handOver(Host host, String... more) {
        host.handOver(flags(host, more));
        one.awaitCarriedBy("fastdp", two);
        awaitTranslation();
    }

    @Override
    public String toString() {
        return "weaved\n" + one.weave("status", "dataplane").stdout();
    }

    @Override
    public void close() throws IOException {
        api.close();
    }
}
