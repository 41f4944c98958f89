package weave.kernel.endpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static weave.kernel.endpoint.PortPrograms.FROM_CONTAINER;
import static weave.kernel.endpoint.PortPrograms.TO_CONTAINER;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import weave.kernel.attach.ProgramAttacher;
import weave.kernel.attach.ProgramKeeper;
import weave.kernel.endpoint.AttachedPrograms.Guard;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.testkit.CountingProgram;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;

@Privileged
class AttachedProgramsTest {
    static List<List<String>> removed() {
        return List.of(
                List.of(FROM_CONTAINER),
                List.of(TO_CONTAINER),
                List.of(FROM_CONTAINER, TO_CONTAINER));
    }

    @ParameterizedTest
    @MethodSource("removed")
    void shouldCountAPortAsGuardedWhenAnotherProcessHasRemovedItsPrograms(List<String> names)
            throws Exception {
        try (NetworkNamespace namespace = NetworkNamespace.create("guard")) {
            assertEquals(
                    List.of(Guard.POLICY_ONLY, Guard.NONE),
                    namespace.call(() -> guardsAfterRemovalAndRelease(names)));
        }
    }

    private static List<Guard> guardsAfterRemovalAndRelease(List<String> names) {
        ProgramKeeper keeper = new ProgramKeeper();
        try (Links links = new Links();
                CountingProgram from = new CountingProgram(FROM_CONTAINER, CountingProgram.NEXT);
                CountingProgram to = new CountingProgram(TO_CONTAINER, CountingProgram.NEXT);
                PortPrograms enforcer = new PortPrograms(keeper);
                PortPrograms otherProcess = new PortPrograms();
                ProgramAttacher datapath = new ProgramAttacher(keeper);
                AttachedPrograms attached = new AttachedPrograms()) {
            Link port = links.byName("lo").orElseThrow();
            enforcer.attach(port, FROM_CONTAINER, from.program());
            enforcer.attach(port, TO_CONTAINER, to.program());

            names.forEach(name -> otherProcess.detach(port, name));
            Guard awaitingRepair = attached.guard(port, datapath);
            enforcer.detach(port);
            return List.of(awaitingRepair, attached.guard(port, datapath));
        }
    }
}
