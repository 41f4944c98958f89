package weave.tools.hosts;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.BpfMapDescription;
import weave.linux.bpf.BpfProgram;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.tools.released.DeclaredRoutes;
import weave.tools.released.ReleasedNames;

/** Released names that only running daemons show: one with VXLAN and policy, one with AF_XDP. */
@Privileged
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ReleasedNamesIT {
    private static final int METHOD_NOT_ALLOWED = 405;
    private static final Pattern BPF_ID = Pattern.compile("(map|prog)_id:\\s+(\\d+)");

    /** Without weave_findings, whose series depend on what is wrong at the moment. */
    private static final Pattern ENUM_LABEL =
            Pattern.compile(
                    "(?m)^(weave_(?!findings)\\w+)\\{.*\\b((?:reason|outcome|way|state)=\"\\w+\")");

    @RegisterExtension final Lab lab = new Lab();

    private Host kernel;
    private Host xdp;

    @BeforeAll
    void start() throws IOException {
        kernel = lab.host("kernel");
        xdp = lab.host("xdp");
        // The map of sockets has an entry for each queue that the NIC can have.
        String queues = " numrxqueues 1 numtxqueues 1";
        String peer = " type veth peer name eth0 netns " + xdp.namespace().name() + queues;
        kernel.namespace().ip("link add eth0" + queues + peer);
        kernel.address(Lab.address(0, 1), "eth0", Lab.ETHERNET_MTU);
        xdp.address(Lab.address(0, 2), "eth0", Lab.ETHERNET_MTU);
        Path policies = Files.writeString(lab.folder().resolve("policies.yaml"), "# none\n");
        kernel.start(
                "--datapath=vxlan",
                "--direct-routing",
                "--policy=" + policies,
                "--proxy",
                "--docker-api=unix://" + lab.folder().resolve("no-docker.sock"));
        xdp.start("--datapath=xdp", "--uplink=eth0", "--xdp-mode=generic", kernel.address());
        kernel.awaitConnectedTo(xdp);
        lab.attached(kernel).awaitReaches(lab.attached(xdp), Host.SOON);
    }

    @Test
    void shouldKeepRoutesWhenCodeChanges() throws IOException {
        ReleasedNames released = ReleasedNames.of("routes");
        Set<String> routes = released.read();
        routes.addAll(DeclaredRoutes.candidates());
        released.assertSameAs(routes.stream().filter(this::isServed).toList());
    }

    /** A request with a method that no route has lists the path's methods, and changes nothing. */
    private boolean isServed(String route) {
        String[] parts = route.split(" ");
        HttpAnswer answer = kernel.http("OPTIONS", parts[1].replaceAll("\\{\\w+}", "x"), "");
        return answer.code() == METHOD_NOT_ALLOWED && answer.body().contains(" " + parts[0]);
    }

    /** An upgraded daemon adopts its predecessor's maps only if name and layout are the same. */
    @Test
    void shouldKeepBpfMapsAndProgramsWhenCodeChanges() throws IOException {
        Set<String> names = new TreeSet<>();
        for (Host host : List.of(kernel, xdp)) {
            String descriptors =
                    host.namespace()
                            .run("sh", "-c", "cat /proc/" + host.pid() + "/fdinfo/*")
                            .stdout();
            BPF_ID.matcher(descriptors)
                    .results()
                    .forEach(id -> names.add(describe(id.group(1), Integer.parseInt(id.group(2)))));
        }
        ReleasedNames.of("bpf").assertSameAs(names);
    }

    private static String describe(String kind, int id) {
        if (kind.equals("prog")) {
            try (BpfProgram program = BpfProgram.ofId(id)) {
                // The steering program's name ends in a hash.
                return "program "
                        + program.description().name().replaceFirst("_\\p{XDigit}{8}$", "_HASH");
            }
        }
        try (BpfMap opened = BpfMap.ofId(id)) {
            BpfMapDescription map = opened.description();
            return "map %s type %d key %d value %d entries %d"
                    .formatted(
                            map.name(),
                            map.type(),
                            map.keySize(),
                            map.valueSize(),
                            map.entriesMax());
        }
    }

    @Test
    void shouldKeepCounterNamesWhenCodeChanges() throws IOException {
        Set<String> names = new TreeSet<>();
        for (Host host : List.of(kernel, xdp)) {
            // A report omits the traffic counters until they have been read once.
            Await.until(
                    "the traffic counters",
                    Host.SOON,
                    () -> host.get("/report").contains("\"Traffic\""));
            ENUM_LABEL
                    .matcher(host.get("/metrics"))
                    .results()
                    .forEach(sample -> names.add(sample.group(1) + " " + sample.group(2)));
            JsonNode router = new ObjectMapper().readTree(host.get("/report")).path("Router");
            for (String map : List.of("CaptureStats", "OverlayDiagnostics")) {
                addKeys(".Router." + map, router.path(map), names);
            }
        }
        // Some further keys appear only on some machines, or under load.
        ReleasedNames.of("counters").assertKeptIn(names);
    }

    private static void addKeys(String path, JsonNode object, Set<String> keys) {
        object.properties()
                .forEach(entry -> {
                    keys.add(path + "." + entry.getKey());
                    addKeys(path + "." + entry.getKey(), entry.getValue(), keys);
                });
    }
}
