package weave.kernel.endpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import weave.kernel.endpoint.maps.ContextOffsets;
import weave.kernel.endpoint.maps.EndpointMaps;
import weave.kernel.endpoint.maps.HostIdentity;
import weave.kernel.endpoint.maps.ProgramHook;
import weave.kernel.endpoint.maps.Table;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.testkit.Privileged;

@Privileged
class CurrentProgramsTest {
    private static final int TABLE_SIZE = 1024;

    private final LinuxException refusal = new LinuxException("load", Errno.E2BIG);

    @Test
    void shouldStartWithoutAdoptedAddressesWhenTheKernelRefusesTheDomainStages() {
        try (EndpointMaps predecessor = EndpointMaps.open(List.of(), true, false, TABLE_SIZE)) {
            predecessor.openDomains();
            try (EndpointMaps maps = EndpointMaps.open(ids(predecessor), true, false, TABLE_SIZE)) {
                assertEquals(id(predecessor, Table.DNS_PORTS), id(maps, Table.DNS_PORTS));

                try (CurrentPrograms programs = new CurrentPrograms(maps, () -> load(maps))) {
                    assertNotNull(programs.of(ProgramHook.FROM_CONTAINER));
                    assertTrue(programs.learning().isEmpty());
                    assertEquals(Optional.of(refusal.getMessage()), programs.unsupported());
                    assertFalse(maps.has(Table.DNS_PORTS));
                    assertEquals(id(predecessor, Table.CONNECTIONS), id(maps, Table.CONNECTIONS));
                }
            }
        }
    }

    private LoadedPrograms load(EndpointMaps maps) {
        if (maps.hasDomains()) {
            throw refusal;
        }
        return new LoadedPrograms(maps, new HostIdentity(), ContextOffsets.REAL);
    }

    private static List<Integer> ids(EndpointMaps maps) {
        return Arrays.stream(Table.values()).filter(maps::has).map(one -> id(maps, one)).toList();
    }

    private static int id(EndpointMaps maps, Table table) {
        return maps.of(table).description().id();
    }
}
