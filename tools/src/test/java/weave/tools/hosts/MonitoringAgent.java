package weave.tools.hosts;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import weave.kernel.link.Link;
import weave.kernel.tc.Filter;
import weave.kernel.tc.Hook;
import weave.kernel.tc.TrafficControl;
import weave.linux.bpf.Bpf;
import weave.linux.bpf.BpfProgram;
import weave.linux.bpf.Tcx;
import weave.testkit.Await;
import weave.testkit.CountingProgram;

/** Other software on a host. Its program accepts every frame, so nothing behind it runs. */
final class MonitoringAgent implements AutoCloseable {
    static final String NAME = "agent";

    private static final int FIRST = 1;
    private static final int LAST = 60_000;

    private final Host host;
    private final boolean usesFilters;
    private final CountingProgram program = new CountingProgram(NAME, CountingProgram.ACCEPT);

    /** One that uses TCX where the kernel has it, and tc filters otherwise. */
    MonitoringAgent(Host host) {
        this(host, !Bpf.hasTcx());
    }

    MonitoringAgent(Host host, boolean usesFilters) {
        this.host = host;
        this.usesFilters = usesFilters;
    }

    long frames() {
        return program.frames();
    }

    void attach(Link link, Hook hook, boolean isFirst) {
        change(tc -> {
            boolean isIngress = hook == Hook.INGRESS;
            if (usesFilters) {
                setFilter(tc, link, hook, isFirst ? FIRST : LAST, 1);
            } else if (isFirst) {
                Tcx.insert(program.program(), link.index(), isIngress, Optional.empty());
            } else {
                Tcx.attach(program.program(), link.index(), isIngress);
            }
        });
    }

    /** Attaches it to each hook at which the daemon has a program. */
    void attachBesideDaemon(boolean isFirst) {
        Set<String> hooks = new HashSet<>();
        for (AttachedProgram one : AttachedProgram.list(host)) {
            if (one.isWeaved() && hooks.add(one.link().name() + " " + one.hook())) {
                attach(one.link(), one.hook(), isFirst);
            }
        }
    }

    /** Takes the place of another program. The daemon must be paused if that is a filter. */
    void replace(AttachedProgram old) {
        change(tc -> {
            if (old.filter().isPresent()) {
                Filter filter = old.filter().get();
                tc.removeFilter(
                        old.link(), old.hook(), filter.priority(), filter.handle(), filter.name());
                setFilter(tc, old.link(), old.hook(), filter.priority(), filter.handle());
                return;
            }
            try (BpfProgram replaced = BpfProgram.ofId(old.id())) {
                Tcx.replace(
                        replaced,
                        program.program(),
                        old.link().index(),
                        old.hook() == Hook.INGRESS);
            }
        });
    }

    private void setFilter(TrafficControl tc, Link link, Hook hook, int priority, int handle) {
        tc.addClsact(link);
        tc.setFilter(link, hook, priority, handle, NAME, program.program());
    }

    private void change(Consumer<TrafficControl> work) {
        host.namespace()
                .callOrFail(() -> {
                    try (TrafficControl tc = new TrafficControl()) {
                        work.accept(tc);
                    }
                    return null;
                });
    }

    /** The places at which it is attached. */
    List<AttachedProgram> attachments() {
        return AttachedProgram.list(host).stream().filter(one -> one.id() == program.id()).toList();
    }

    /** The labels of the daemon's programs that are attached, but that it keeps from running. */
    List<String> hidden() {
        List<AttachedProgram> all = AttachedProgram.list(host);
        Set<String> seen = new HashSet<>();
        return all.stream()
                .filter(one -> one.isWeaved() && !one.isOnlyForSpeed() && seen.add(one.label()))
                .filter(one ->
                        all.subList(0, all.indexOf(one)).stream()
                                .anyMatch(other ->
                                        other.isAtHookOf(one) && other.id() == program.id()))
                .map(AttachedProgram::label)
                .toList();
    }

    void awaitOvertaken(Duration atMost) {
        Await.until(() -> "the agent runs before " + hidden(), atMost, () -> hidden().isEmpty());
    }

    @Override
    public void close() {
        attachments().forEach(one -> one.detach(host));
        program.close();
    }
}
