package weave.kernel.endpoint;

import static weave.linux.bpf.BpfConstants.BPF_PROG_TYPE_SCHED_CLS;

import java.util.EnumMap;
import java.util.Map;
import weave.kernel.endpoint.maps.Clock;
import weave.kernel.endpoint.maps.ContextOffsets;
import weave.kernel.endpoint.maps.EndpointMaps;
import weave.kernel.endpoint.maps.HostIdentity;
import weave.kernel.endpoint.maps.ProgramHook;
import weave.kernel.endpoint.maps.Table;
import weave.kernel.endpoint.program.EndpointProgram;
import weave.linux.LinuxException;
import weave.linux.bpf.BpfCode;
import weave.linux.bpf.BpfProgram;

/** The endpoint programs of all hooks, for the stages that the maps provide for. */
final class LoadedPrograms implements AutoCloseable {
    private static final Map<ProgramHook, String> NAMES =
            Map.of(
                    ProgramHook.FROM_CONTAINER, PortPrograms.FROM_CONTAINER,
                    ProgramHook.FROM_GUEST, PortPrograms.FROM_GUEST,
                    ProgramHook.TO_CONTAINER, PortPrograms.TO_CONTAINER,
                    ProgramHook.PAST_PORT, PortPrograms.PAST_PORT,
                    ProgramHook.BRIDGE_EXIT, PortPrograms.FROM_HOST,
                    ProgramHook.BRIDGE_INPUT, PortPrograms.TO_HOST);

    private final Map<ProgramHook, BpfProgram> programs = new EnumMap<>(ProgramHook.class);

    /**
     * @throws LinuxException if the kernel refuses
     */
    LoadedPrograms(EndpointMaps maps, HostIdentity host, ContextOffsets offsets) {
        try {
            int clock = Clock.findHelper();
            for (ProgramHook hook : ProgramHook.values()) {
                if (!hook.needsPolicy() || maps.has(Table.SUBJECTS)) {
                    BpfCode code = EndpointProgram.assemble(maps, hook, clock, host, offsets);
                    programs.put(
                            hook, BpfProgram.load(NAMES.get(hook), BPF_PROG_TYPE_SCHED_CLS, code));
                }
            }
        } catch (RuntimeException refused) {
            close();
            throw refused;
        }
    }

    BpfProgram of(ProgramHook hook) {
        return programs.get(hook);
    }

    /**
     * Attaches these programs wherever the outdated ones are, also at a port that has not joined
     * the bridge yet.
     */
    void replace(LoadedPrograms outdated, PortPrograms attachments) {
        outdated.programs.forEach((hook, program) -> attachments.replace(program, of(hook)));
    }

    @Override
    public void close() {
        programs.values().forEach(BpfProgram::close);
    }
}
