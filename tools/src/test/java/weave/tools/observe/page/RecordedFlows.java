package weave.tools.observe.page;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import weave.tools.flows.model.Flow;
import weave.tools.flows.model.FlowCounts;
import weave.tools.flows.model.FlowEnd;
import weave.tools.flows.model.FlowJson;
import weave.tools.flows.model.FlowRemarks;
import weave.tools.flows.model.FlowReport;
import weave.tools.support.http.Request;
import weave.tools.support.http.Response;

/** Generated applications on three hosts, and the flow reports that a daemon would send. */
final class RecordedFlows {
    private static final int SECONDS = 300;
    private static final List<String> TEAMS =
            List.of(
                    """
                    ads auth billing cart catalog chat checkout crm fraud geo mail media orders
                    pricing reviews risk search shipping stock support
                    """
                            .split("\\s"));
    private static final List<String> ROLES =
            List.of("gateway web api worker indexer export cache queue db store".split(" "));

    private final Map<String, List<FlowEnd>> workloads = new LinkedHashMap<>();
    private final List<Call> calls = new ArrayList<>();

    /** {@code rate} is in bytes per second, and 0 for a denied call. */
    private record Call(
            String from, String to, int port, long rate, String domain, FlowRemarks remarks) {}

    /** Web calls the API, which calls the database; web may not. */
    static RecordedFlows threeTiers(long rate) {
        return new RecordedFlows()
                .workload("shop", "web", 2)
                .workload("shop", "api", 2)
                .workload("shop", "db", 1)
                .call("shop/web", "shop/api", 8080, rate)
                .call("shop/api", "shop/db", 5432, 40_000)
                .deny("shop/web", "shop/db", 5432);
    }

    /** The application in the documentation's screenshot. */
    static RecordedFlows shop() {
        RecordedFlows flows = threeTiers(2_400_000);
        flows.workloads.put(
                "public", List.of(FlowEnd.of(FlowEnd.Kind.EXTERNAL, "public", List.of())));
        return flows.workload("shop", "cache", 1)
                .workload("ingress", "gateway", 3)
                .workload("billing", "invoices", 2)
                .workload("billing", "ledger", 1)
                .call("ingress/gateway", "shop/web", 80, 12_000_000)
                .call("ingress/gateway", "billing/invoices", 8443, 86_000)
                .call("shop/api", "shop/cache", 6379, 730_000)
                .call("billing/invoices", "billing/ledger", 5432, 9_000)
                .call("billing/invoices", "public", 443, 3_000);
    }

    /** 200 workloads of 15 pods, in 20 namespaces or in one. The seed affects only the rates. */
    static RecordedFlows large(boolean isOneNamespace, long seed) {
        RecordedFlows flows = new RecordedFlows();
        for (String team : TEAMS) {
            ROLES.forEach(
                    role -> flows.workload(isOneNamespace ? "prod" : team, team + "-" + role, 15));
        }
        List<String> names = List.copyOf(flows.workloads.keySet());
        Random targets = new Random(1);
        Random rates = new Random(seed);
        for (int at = 1; at < names.size(); at++) {
            int role = at % ROLES.size();
            int caller = role == 0 ? targets.nextInt(at) : at - role + (role - 1) / 2;
            flows.call(names.get(caller), names.get(at), 8000 + role, 1L << rates.nextInt(10, 25));
            if (role > 0 && role < 6) {
                flows.call(names.get(at), names.get(role == 2 ? 10 : at - role + 8), 5432, 30_000);
            }
        }
        return flows.deny(names.get(1), names.get(28), 5432).deny(names.get(60), names.get(68), 22);
    }

    RecordedFlows workload(String group, String name, int pods) {
        String subnet = "10.40." + workloads.size() + ".";
        workloads.put(
                group + "/" + name,
                IntStream.rangeClosed(1, pods)
                        .mapToObj(pod ->
                                new FlowEnd(
                                        FlowEnd.Kind.POD,
                                        group,
                                        name,
                                        "Deployment",
                                        name + "-" + pod,
                                        "host" + (1 + pod % 3),
                                        List.of(subnet + pod),
                                        Map.of(),
                                        List.of()))
                        .toList());
        return this;
    }

    RecordedFlows call(String from, String to, int port, long rate) {
        calls.add(new Call(from, to, port, rate, "", FlowRemarks.NONE));
        return this;
    }

    /** Adds HTTPS to two addresses of a domain name. */
    RecordedFlows callDomain(String from, String domain) {
        return callDomain(from, domain, FlowRemarks.NONE);
    }

    RecordedFlows callDomain(String from, String domain, FlowRemarks remarks) {
        workloads.put(
                domain,
                Stream.of("203.0.113.1", "203.0.113.2")
                        .map(address ->
                                new FlowEnd(
                                        FlowEnd.Kind.EXTERNAL,
                                        "",
                                        "public",
                                        "",
                                        address,
                                        "",
                                        List.of(address),
                                        Map.of(),
                                        List.of()))
                        .toList());
        calls.add(new Call(from, domain, 443, 1_000, domain, remarks));
        return this;
    }

    RecordedFlows deny(String from, String to, int port) {
        return call(from, to, port, 0);
    }

    /** Honours {@code by}, {@code expand} and {@code inventory}, but no filter. */
    Response respond(Request request) {
        UnaryOperator<FlowEnd> shown =
                end ->
                        request.all("by").isEmpty()
                                        || request.exact("expand").contains(end.workloadName())
                                ? end
                                : end.asWorkload();
        List<Flow> flows = new ArrayList<>();
        for (Call call : calls) {
            List<FlowEnd> sources =
                    workloads.get(call.from).stream().map(shown).distinct().toList();
            List<FlowEnd> targets =
                    request.exact("expand").contains(call.to)
                            ? workloads.get(call.to)
                            : workloads.get(call.to).stream().map(shown).distinct().toList();
            int pairs = Math.max(sources.size(), targets.size());
            for (int at = 0; at < pairs; at++) {
                flows.add(
                        flow(
                                        call,
                                        sources.get(at % sources.size()),
                                        targets.get(at % targets.size()),
                                        pairs)
                                .withDomain(call.domain)
                                .withRemarks(call.remarks));
            }
        }
        List<FlowEnd> inventory =
                request.all("inventory").isEmpty()
                        ? List.of()
                        : workloads.values().stream()
                                .flatMap(List::stream)
                                .filter(FlowEnd::isContainer)
                                .toList();
        return response(
                new FlowReport(0, SECONDS * 1000, flows, 3, List.of(), 0, 0, inventory, Map.of()));
    }

    static Response response(FlowReport report) {
        return new Response(Response.OK, "application/json", FlowJson.write(report));
    }

    private static Flow flow(Call call, FlowEnd source, FlowEnd target, int pairs) {
        boolean isDenied = call.rate == 0;
        long bytes = call.rate * SECONDS / pairs;
        return new Flow(
                source,
                target,
                Optional.empty(),
                "",
                "TCP",
                call.port,
                isDenied ? Flow.Verdict.DENIED_AT_INGRESS : Flow.Verdict.ALLOWED,
                isDenied ? List.of(call.to) : List.of(),
                isDenied
                        ? new FlowCounts(60, 60, 60, 4_440)
                        : new FlowCounts(1 + bytes / 90_000, 0, bytes / 900, bytes),
                0,
                0);
    }
}
