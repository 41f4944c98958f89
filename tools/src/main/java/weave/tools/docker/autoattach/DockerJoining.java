package weave.tools.docker.autoattach;

import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import weave.tools.docker.DockerClient;
import weave.tools.docker.proxy.Changes;
import weave.tools.docker.proxy.ProxySettings;
import weave.tools.workload.Attacher;

/** Containers of Docker that are attached without being asked for. */
public final class DockerJoining implements AutoCloseable {
    private final Joiner joiner;
    private final ContainerWatch watch;
    private final Optional<Changes> changes;

    private DockerJoining(Joiner joiner, ContainerWatch watch, Optional<Changes> changes) {
        this.joiner = joiner;
        this.watch = watch;
        this.changes = changes;
    }

    /**
     * What it needs of the host for the proxy.
     *
     * @param program that waits, as the distribution has it
     * @param folder where containers find it, which is its own
     * @param domain of the names here, with its dot at the end; empty if there are none
     * @param nameServer whom containers can ask; empty if nobody
     * @param drivers those of Docker's networks that are on the switch
     */
    public record ForProxy(
            ProxySettings settings,
            Path program,
            Path folder,
            Optional<String> domain,
            Supplier<Optional<String>> nameServer,
            Set<String> drivers) {}

    /**
     * Makes it.
     *
     * @param byLabel whether containers with {@code WEAVE_CIDR} are attached, by whomever started
     * @param proxy empty if there is none
     * @throws weave.tools.host.HostException if the host is not as needed
     */
    public static DockerJoining of(
            DockerClient docker, Attacher attacher, boolean byLabel, Optional<ForProxy> proxy) {
        Optional<ProxySettings> settings = proxy.map(ForProxy::settings);
        Joiner joiner =
                new Joiner(
                        docker,
                        attacher,
                        settings.map(ProxySettings::hasMulticastRoute).orElse(true),
                        settings.map(ProxySettings::rewritesHosts).orElse(true),
                        byLabel);
        return new DockerJoining(
                joiner,
                new ContainerWatch(docker, joiner),
                proxy.map(one -> changes(docker, joiner, one)));
    }

    private static Changes changes(DockerClient docker, Joiner joiner, ForProxy proxy) {
        Supplier<Optional<Creation.NameServer>> names =
                () ->
                        proxy.domain.flatMap(domain ->
                                proxy.nameServer
                                        .get()
                                        .map(address -> new Creation.NameServer(address, domain)));
        Creation creation =
                new Creation(
                        proxy.settings,
                        docker,
                        WaitProgram.install(proxy.program, proxy.folder),
                        new HostName(
                                proxy.settings,
                                proxy.domain.map(domain -> domain.replaceFirst("\\.$", ""))),
                        names,
                        proxy.drivers);
        return new ProxyChanges(docker, creation, joiner, proxy.settings.rewritesInspect());
    }

    /** Begins with those who run. */
    public void begin() {
        watch.start();
    }

    /** Why nobody is attached at present, in one line; empty if they are. */
    public Optional<String> trouble() {
        return watch.trouble();
    }

    /** What the proxy changes; empty if there is none. */
    public Optional<Changes> changes() {
        return changes;
    }

    /** Leaves the containers as they are. */
    @Override
    public void close() {
        watch.close();
        joiner.close();
    }
}
