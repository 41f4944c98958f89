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
import weave.tools.docker.proxy.Interceptor;
import weave.tools.docker.proxy.InterceptorException;
import weave.tools.workload.AttachException;

/** Intercepts Docker API calls so that containers are attached before their command runs. */
final class AttachInterceptor implements Interceptor {
    private static final Logger LOG = System.getLogger("weaved.docker");

    private final DockerClient docker;
    private final CreateRewriter rewriter;
    private final AutoAttacher attacher;
    private final boolean rewritesInspect;

    AttachInterceptor(
            DockerClient docker,
            CreateRewriter rewriter,
            AutoAttacher attacher,
            boolean rewritesInspect) {
        this.docker = docker;
        this.rewriter = rewriter;
        this.attacher = attacher;
        this.rewritesInspect = rewritesInspect;
    }

    @Override
    public ObjectNode creating(String name, ObjectNode configuration) {
        try {
            rewriter.rewrite(name, configuration);
            return configuration;
        } catch (IllegalArgumentException | IOException refused) {
            throw refusal("", refused);
        }
    }

    /** Kills a container that cannot be attached, because it would wait forever. */
    @Override
    public void started(String container) {
        Optional<InspectedContainer> found;
        try {
            found = attacher.find(container).filter(InspectedContainer::isWaiting);
        } catch (IOException e) {
            throw refusal("cannot attach container " + container + ": ", e);
        }
        if (found.isPresent()) {
            try {
                attacher.attach(found.get());
            } catch (AttachException | IllegalArgumentException refused) {
                kill(found.get());
                throw refusal("cannot attach container " + container + ": ", refused);
            }
        }
    }

    private void kill(InspectedContainer container) {
        try {
            docker.ask("POST", "/containers/" + container.id() + "/kill", null);
        } catch (IOException gone) {
            LOG.log(
                    Level.DEBUG,
                    "cannot kill container {0}: {1}",
                    container.name(),
                    gone.getMessage());
        }
    }

    /** Removes the wait program from the image, which may be run without the proxy. */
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
        } catch (IOException e) {
            throw refusal("", e);
        }
    }

    /** Where there is one address only, it is the one on the switch. */
    @Override
    public ObjectNode inspected(ObjectNode container) {
        List<Cidr> addresses =
                rewritesInspect
                        ? attacher.addresses(container.path("Id").asText()).stream()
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
            Optional<String> mountPoint =
                    attacher.find(container)
                            .filter(InspectedContainer::isWaiting)
                            .filter(found -> found.pid() > 0 && !attacher.isAttached(found))
                            .flatMap(InspectedContainer::waitMountPoint);
            JsonNode command = configuration.path("Cmd");
            if (mountPoint.isPresent() && command instanceof ArrayNode words && !words.isEmpty()) {
                configuration.set("Cmd", WaitProgram.beforeExec(words, mountPoint.get()));
            }
            return configuration;
        } catch (IOException e) {
            throw refusal("", e);
        }
    }

    private static InterceptorException refusal(String what, Exception reason) {
        return new InterceptorException(what + AutoAttacher.reason(reason), reason);
    }
}
