package weave.bench.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import weave.bench.carrier.Carrier;
import weave.bench.carrier.Ends;
import weave.bench.carrier.Weaved;
import weave.bench.carrier.WeavedStatus;
import weave.bench.lab.Lab;
import weave.bench.lab.Namespace;
import weave.bench.lab.Patience;
import weave.bench.lab.Side;

/**
 * Runs weaved as the network of a cluster, with policy enforcement on and kube-proxy's rules in
 * place. It is up when both daemons report that they translate every service.
 *
 * @param program the path of weaved
 * @param flags flags for both daemons, in addition to those for Kubernetes
 */
public record ClusterWeaved(String name, String program, List<String> flags, Services services)
        implements Carrier {
    private static final List<String> NODE_FLAGS =
            List.of("--kubernetes", "--expect-npc", "--no-dns", "--docker-api=");

    @Override
    public List<String> programs() {
        List<String> programs = new ArrayList<>(List.of(program, ServerCertificate.OPENSSL));
        programs.addAll(NodeRules.PROGRAMS);
        return programs;
    }

    @Override
    public List<String> versionCommand() {
        return List.of(program, "--version");
    }

    @Override
    public Ends up(Lab lab) {
        NodeRules.install(lab, services);
        List<String> all = new ArrayList<>(flags);
        all.addAll(NODE_FLAGS);
        all.add("--kubeconfig=" + StubApiServer.start(lab, ClusterObjects.lists(services)));
        Weaved weaved = Weaved.attaching(name, program, all);
        weaved.up(lab);
        for (Side side : Side.values()) {
            weaved.runCommand(lab.host(side), "expose", Pods.gatewayCidr(side));
        }
        for (Side side : Side.values()) {
            awaitTranslation(lab.host(side));
        }
        return Pods.route(lab, services);
    }

    private void awaitTranslation(Namespace host) {
        int count = services.all().size();
        Patience.until(
                Patience.SOON,
                () -> name + ": " + failure(translation(host), count),
                () -> failure(translation(host), count).isEmpty());
    }

    private static JsonNode translation(Namespace host) {
        return WeavedStatus.report(host).findPath("ServiceTranslation");
    }

    /** Returns why a daemon's report does not show all services as translated; empty if it does. */
    static String failure(JsonNode translation, int count) {
        if (translation.isMissingNode()) {
            return "no translation in weave report";
        }
        if (!translation.path("Active").asBoolean()) {
            return "service translation is off: " + translation.path("Reason").asText();
        }
        int translated = translation.path("TranslatedServices").asInt();
        return translated == count
                ? ""
                : "weaved translates " + translated + " of " + count + " services";
    }
}
