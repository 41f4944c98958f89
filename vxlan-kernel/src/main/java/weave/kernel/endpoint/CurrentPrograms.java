package weave.kernel.endpoint;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import weave.kernel.endpoint.maps.EndpointMaps;
import weave.kernel.endpoint.maps.ProgramHook;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.linux.bpf.BpfProgram;
import weave.linux.bpf.VerifierException;

/**
 * The programs that ports get. They have the stages and maps for domain names only while a policy
 * needs them.
 */
final class CurrentPrograms implements AutoCloseable {
    private final EndpointMaps maps;
    private final Supplier<LoadedPrograms> loader;

    /** Programs that some links may still have. */
    private final List<LoadedPrograms> outdated = new ArrayList<>();

    private LoadedPrograms current;
    private Consumer<BpfProgram> datapath = _ -> {};
    private Optional<LearningTables> learning = Optional.empty();
    private Optional<LinuxException> refusal = Optional.empty();
    private boolean areDomainsNeeded;

    /** Whether the current programs have stages that are no longer needed. */
    private boolean isOversized;

    CurrentPrograms(EndpointMaps maps, Supplier<LoadedPrograms> loader) {
        this.maps = maps;
        this.loader = loader;
        // A predecessor's addresses are kept, unless the kernel refuses these programs' stages.
        if (maps.hasDomains()) {
            addDomains();
        }
        if (learning.isEmpty()) {
            reload();
        }
    }

    BpfProgram of(ProgramHook hook) {
        return current.of(hook);
    }

    void offerPastPort(Consumer<BpfProgram> receiver) {
        receiver.accept(of(ProgramHook.PAST_PORT));
        datapath = receiver;
    }

    /** Empty while the programs lack the stages. */
    Optional<LearningTables> learning() {
        return learning;
    }

    /** Why the programs lack the stages although a policy needs them. */
    Optional<String> unsupported() {
        return refusal.filter(_ -> areDomainsNeeded).map(LinuxException::getMessage);
    }

    /**
     * Loads programs with the stages. A failure is retried by the next call, unless it is final.
     */
    void addDomains() {
        areDomainsNeeded = true;
        if (learning.isPresent() || refusal.filter(CurrentPrograms::isFinal).isPresent()) {
            return;
        }
        try {
            maps.openDomains();
            LearningTables tables = new LearningTables(maps);
            reload();
            learning = Optional.of(tables);
            refusal = Optional.empty();
        } catch (LinuxException refused) {
            maps.discardDomains();
            refusal = Optional.of(refused);
        }
    }

    private static boolean isFinal(LinuxException refusal) {
        return refusal instanceof VerifierException && refusal.errno() != Errno.ENOMEM;
    }

    /** Unused stages do no harm, so a failure is left to the next call. */
    void removeDomains(PortPrograms attachments) {
        areDomainsNeeded = false;
        if (learning.isPresent()) {
            learning = Optional.empty();
            maps.discardDomains();
            isOversized = true;
        }
        if (isOversized) {
            try {
                reload();
                replaceOutdated(attachments);
            } catch (LinuxException refused) {
                isOversized = true;
            }
        }
    }

    private void reload() {
        LoadedPrograms loaded = loader.get();
        Optional.ofNullable(current).ifPresent(outdated::add);
        current = loaded;
        isOversized = false;
    }

    /** After an exception the next call completes the work. */
    void replaceOutdated(PortPrograms attachments) {
        while (!outdated.isEmpty()) {
            datapath.accept(of(ProgramHook.PAST_PORT));
            current.replace(outdated.getFirst(), attachments);
            outdated.removeFirst().close();
        }
    }

    @Override
    public void close() {
        learning = Optional.empty();
        outdated.forEach(LoadedPrograms::close);
        current.close();
    }
}
