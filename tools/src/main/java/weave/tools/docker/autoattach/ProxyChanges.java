package weave.tools.docker.autoattach;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import weave.gossip.ipam.Cidr;
import weave.tools.docker.DockerClient;
import weave.tools.docker.proxy.ChangeException;
import weave.tools.docker.proxy.Changes;
import weave.tools.workload.AttachException;

/** What the proxy in front of Docker changes, so that containers begin on the switch. */
final class ProxyChanges implements Changes {
    private static final Logger LOG = System.getLogger("weaved.docker");

    private final DockerClient docker;
    private final Creation creation;
    private final Joiner joiner;
    private final boolean rewritesInspect;

    ProxyChanges(DockerClient docker, Creation creation, Joiner joiner, boolean rewritesInspect) {
        this.docker = docker;
        this.creation = creation;
        this.joiner = joiner;
        this.rewritesInspect = rewritesInspect;
    }

    @Override
    public ObjectNode creating(String name, ObjectNode configuration) {
        try {
            creation.change(name, configuration);
            return configuration;
        } catch (IllegalArgumentException | IOException refused) {
            throw refusal("", refused);
        }
    }

    /** One that cannot be attached is ended: its program would wait for ever. */
    @Override
    public void started(String container) {
        Optional<Candidate> found;
        try {
            found = joiner.find(container).filter(Candidate::isWaiting);
        } catch (IOException unanswered) {
            throw refusal("cannot attach container " + container + ": ", unanswered);
        }
        if (found.isPresent()) {
            try {
                joiner.attach(found.get());
            } catch (AttachException | IllegalArgumentException refused) {
                kill(found.get());
                throw refusal("cannot attach container " + container + ": ", refused);
            }
        }
    }

    private void kill(Candidate container) {
        try {
            docker.ask("POST", "/containers/" + container.id() + "/kill", null);
        } catch (IOException gone) {
            LOG.log(
                    Level.DEBUG,
                    "container {0} is not killed: {1}",
                    container.name(),
                    gone.getMessage());
        }
    }

    /** An image does not wait: it may be run anywhere. */
    @Override
    public ObjectNode committing(String container, ObjectNode configuration) {
        try {
            JsonNode own =
                    docker.inspect(container)
                            .map(found -> found.path("Config").path("Entrypoint"))
                            .orElse(MissingNode.getInstance());
            if (own instanceof ArrayNode entrypoint
                    && WaitProgram.isIn(entrypoint)
                    && !configuration.hasNonNull("Entrypoint")) {
                configuration.set("Entrypoint", WaitProgram.without(entrypoint));
            }
            return configuration;
        } catch (IOException unanswered) {
            throw refusal("", unanswered);
        }
    }

    /** Where there is one address only, it is the one on the switch. */
    @Override
    public ObjectNode inspected(ObjectNode container) {
        List<Cidr> addresses =
                rewritesInspect
                        ? joiner.addresses(container.path("Id").asText()).stream()
                                .filter(Cidr::isIpv4)
                                .toList()
                        : List.of();
        if (!addresses.isEmpty()
                && container.path("NetworkSettings") instanceof ObjectNode settings) {
            settings.put("IPAddress", addresses.getFirst().addressText());
            settings.put("IPPrefixLen", addresses.getFirst().prefixLength());
        }
        return container;
    }

    @Override
    public ObjectNode executing(String container, ObjectNode configuration) {
        try {
            boolean isEarly =
                    joiner.find(container)
                            .filter(Candidate::isWaiting)
                            .filter(found -> found.pid() > 0 && !joiner.isAttached(found))
                            .isPresent();
            JsonNode command = configuration.path("Cmd");
            if (isEarly && command instanceof ArrayNode words && !words.isEmpty()) {
                configuration.set("Cmd", WaitProgram.beforeLater(words));
            }
            return configuration;
        } catch (IOException unanswered) {
            throw refusal("", unanswered);
        }
    }

    private static ChangeException refusal(String what, Exception reason) {
        return new ChangeException(what + Joiner.reason(reason), reason);
    }
}
