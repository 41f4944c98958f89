package weave.tools.docker.autoattach;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;
import weave.core.peer.PeerName;
import weave.gossip.ipam.Cidr;
import weave.tools.docker.DockerClient;
import weave.tools.docker.proxy.Interceptor;
import weave.tools.docker.proxy.InterceptorException;
import weave.tools.workload.addressing.AttachException;
import weave.tools.workload.registry.Workload;
import weave.tools.workload.registry.WorkloadRegistry;

/** Intercepts Docker API calls so that containers are attached before their command runs. */
final class AttachInterceptor implements Interceptor {
    private static final Logger LOG = System.getLogger("weaved.docker");

    private final DockerClient docker;
    private final CreateRewriter rewriter;
    private final AutoAttacher attacher;
    private final WorkloadRegistry workloads;
    private final boolean rewritesInspect;

    AttachInterceptor(
            DockerClient docker,
            CreateRewriter rewriter,
            AutoAttacher attacher,
            WorkloadRegistry workloads,
            boolean rewritesInspect) {
        this.docker = docker;
        this.rewriter = rewriter;
        this.attacher = attacher;
        this.workloads = workloads;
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

    /** Shows the weave interface in the fields that have room for only one interface. */
    @Override
    public ObjectNode inspected(ObjectNode container) {
        if (rewritesInspect && container.path("NetworkSettings") instanceof ObjectNode settings) {
            workloads.snapshot().local(container.path("Id").asText()).stream()
                    .flatMap(workload -> workload.interfaces().stream())
                    .filter(one -> one.source() == Workload.Source.ATTACH)
                    .findFirst()
                    .ifPresent(attached -> show(attached, settings));
        }
        return container;
    }

    private static void show(Workload.Interface attached, ObjectNode settings) {
        // In reverse, so that the first address of each family remains.
        for (Cidr address : attached.addresses().reversed()) {
            String family = address.isIpv4() ? "IP" : "GlobalIPv6";
            settings.put(family + "Address", address.addressText());
            settings.put(family + "PrefixLen", address.prefixLength());
            // A peer name has the format of a MAC.
            settings.put("MacAddress", new PeerName(attached.mac()).toString());
        }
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
