package weave.tools.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import weave.core.policy.NamespacePolicy;
import weave.core.policy.Policies;
import weave.core.policy.TieredPolicy;
import weave.tools.cli.client.PolicyClient;
import weave.tools.cli.command.CommandException;
import weave.tools.cli.command.ExitStatus;
import weave.tools.cli.command.Invocation;
import weave.tools.cli.flows.Coverage;
import weave.tools.cli.flows.FlowTable;
import weave.tools.flows.model.Flow;
import weave.tools.flows.model.FlowReport;
import weave.tools.flows.policy.FlowReplay;
import weave.tools.flows.policy.Observation;
import weave.tools.flows.policy.Observation.Category;
import weave.tools.flows.policy.PolicySuggestion;
import weave.tools.mesh.hosts.KnownHosts;
import weave.tools.policy.network.GroupsByHost;
import weave.tools.support.Plural;
import weave.tools.support.TerminalText;
import weave.tools.support.http.BareHttp;

/** Runs {@code weave policy suggest} and {@code weave policy check --against-flows}. */
final class FlowPolicies {
    private final Invocation weave;
    private final PrintWriter out;
    private final Observation observation;
    private final KnownHosts hosts;
    private final String period;
    private final List<String> warnings;

    /** Requests the flows and the hosts. */
    FlowPolicies(Invocation weave, PrintWriter out, FlowScope scope) throws IOException {
        this.weave = weave;
        this.out = out;
        FlowReport report =
                FlowReports.fetch(weave, Observation.query(scope.namespace, scope.sinceSeconds));
        observation = new Observation(report, scope.namespace);
        period =
                (scope.namespace.isEmpty() ? "" : "in " + scope.namespace + " ")
                        + "from "
                        + Coverage.period(report);
        warnings = new ArrayList<>(Coverage.warnings(report));
        BareHttp.Reply reply = weave.client().policyHosts();
        hosts = reply.isSuccess() ? KnownHosts.fromJson(reply.body()) : KnownHosts.NONE;
        if (!reply.isSuccess()) {
            warnings.add("incomplete: this daemon does not report the addresses of hosts");
        }
        warnings.forEach(weave::complain);
    }

    int suggest() {
        // Policies for no traffic at all would only cut every workload off.
        if (observation.flows(Category.REQUIRED).isEmpty()) {
            throw new CommandException(noTraffic() + "; run the application first");
        }
        PolicySuggestion suggestion = new PolicySuggestion(observation, hosts);
        if (suggestion.isEmpty()) {
            suggestion.notes().forEach(note -> weave.complain(TerminalText.oneLine(note)));
            return ExitStatus.FAILED;
        }
        List<String> heading = new ArrayList<>();
        heading.add("Allows DNS and the traffic " + period + ".");
        heading.add("Review before applying: traffic that did not occur then will be blocked.");
        heading.addAll(warnings);
        out.print(suggestion.toYaml(heading));
        return ExitStatus.OK;
    }

    int check(
            Path file, List<NamespacePolicy> policies, List<TieredPolicy> tiered, boolean isStrict)
            throws IOException {
        GroupsByHost groups = GroupsByHost.NONE;
        if (!Policies.of(tiered, policies, Map.of()).hostGroups().isEmpty()) {
            BareHttp.Reply reply = new PolicyClient(weave.address()).groups();
            if (reply.isSuccess()) {
                groups = GroupsByHost.fromJson(reply.body());
            } else {
                warn("incomplete: this daemon knows no host groups");
            }
        }
        FlowReplay replay = new FlowReplay(observation, hosts, groups, policies, tiered);
        List<Flow> blocked = replay.blocked();
        List<Flow> portless = replay.blockedWithoutPorts();
        new FlowTable(out).print(Stream.concat(blocked.stream(), portless.stream()).toList());
        int total = observation.flows(Category.REQUIRED).size();
        out.println(
                file
                        + " would block "
                        + blocked.size()
                        + " of "
                        + Plural.count(total, "flow")
                        + " "
                        + period);
        if (total == 0) {
            warn(noTraffic());
        }
        warn("it would also block", portless, Category.PORTLESS);
        List<Flow> undecided = replay.undecided();
        if (!undecided.isEmpty()) {
            warn(
                    "cannot decide "
                            + Plural.count(undecided.size(), "flow")
                            + " without a domain name or node labels, such as "
                            + TerminalText.oneLine(
                                    undecided.getFirst().source().displayName()
                                            + " -> "
                                            + undecided.getFirst().destination().displayName()));
        }
        for (Category skipped : List.of(Category.SCAN, Category.UNIDENTIFIED)) {
            warn("skipped", observation.flows(skipped), skipped);
        }
        boolean passes = blocked.isEmpty() && (!isStrict || warnings.isEmpty());
        return passes ? ExitStatus.OK : ExitStatus.FAILED;
    }

    private String noTraffic() {
        return "no successful connections were observed " + period;
    }

    private void warn(String action, List<Flow> flows, Category category) {
        if (!flows.isEmpty()) {
            warn(action + " " + Plural.count(flows.size(), "flow") + ": " + category.description());
        }
    }

    private void warn(String line) {
        warnings.add(line);
        weave.complain(line);
    }
}
