package weave.tools.hosts;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.kernel.tc.Filter;
import weave.kernel.tc.Hook;
import weave.kernel.tc.TrafficControl;
import weave.linux.bpf.BpfProgram;
import weave.linux.bpf.Tcx;

/**
 * A BPF program at a link of a test host, as the kernel lists it.
 *
 * @param filter empty at TCX
 */
record AttachedProgram(Link link, Hook hook, String name, int id, Optional<Filter> filter) {
    /** All of a host; those of one hook are in the order in which they run. */
    static List<AttachedProgram> list(Host host) {
        return host.namespace()
                .callOrFail(() -> {
                    List<AttachedProgram> all = new ArrayList<>();
                    try (Links links = new Links();
                            TrafficControl tc = new TrafficControl()) {
                        for (Link link : links.all()) {
                            for (Hook hook : Hook.values()) {
                                Tcx.programs(link.index(), hook == Hook.INGRESS)
                                        .forEach(id ->
                                                all.add(of(link, hook, id, Optional.empty())));
                                tc.filters(link, hook)
                                        .forEach(one ->
                                                all.add(
                                                        of(
                                                                link,
                                                                hook,
                                                                one.programId(),
                                                                Optional.of(one))));
                            }
                        }
                    }
                    return all;
                });
    }

    private static AttachedProgram of(Link link, Hook hook, int id, Optional<Filter> filter) {
        Optional<BpfProgram> program = id == 0 ? Optional.empty() : BpfProgram.find(id);
        program.ifPresent(BpfProgram::close);
        String name = program.map(found -> found.description().name()).orElse("");
        return new AttachedProgram(link, hook, name, id, filter);
    }

    boolean isWeaved() {
        return name.startsWith("weave_");
    }

    /** The daemon leaves these behind other programs, or removes them in their favour. */
    boolean isOnlyForSpeed() {
        return name.matches("weave_[0-9a-f]{8}");
    }

    boolean isAtHookOf(AttachedProgram other) {
        return link.index() == other.link.index() && hook == other.hook;
    }

    /** The same for each instance of a program at a hook. */
    String label() {
        return link.name() + " " + hook + " " + name;
    }

    void detach(Host host) {
        host.namespace()
                .callOrFail(() -> {
                    try (TrafficControl tc = new TrafficControl();
                            BpfProgram program = BpfProgram.ofId(id)) {
                        filter.ifPresentOrElse(
                                one ->
                                        tc.removeFilter(
                                                link,
                                                hook,
                                                one.priority(),
                                                one.handle(),
                                                one.name()),
                                () -> Tcx.detach(program, link.index(), hook == Hook.INGRESS));
                    }
                    return null;
                });
    }
}
