package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Privileged;

/** Somebody deletes a TAP of a daemon, which ends at once. */
@Privileged
class LostTapIT {
    @RegisterExtension final Lab lab = Lab.sleeve();

    @Test
    void shouldEndWith1WhenTheTapIsDeleted() {
        Host host = lab.host("alone").start();
        endsWith1Without(host, "weave-tap");
        host.start();
        assertTrue(host.namespace().ip("link show weave-tap").contains("master weave"));
    }

    @Test
    void shouldEndWith1WhenTheTapOfTheFastDatapathIsDeleted() {
        Host host = lab.host("alone").start("--datapath=vxlan");
        endsWith1Without(host, "weave-upcall");
        host.start("--datapath=vxlan");
        host.namespace().ip("link show weave-upcall");
    }

    private static void endsWith1Without(Host host, String tap) {
        host.namespace().ip("link del " + tap);
        host.awaitExit();
        assertEquals(1, host.exitStatus());
        List<String> errors = host.log().stream().filter(l -> l.startsWith("ERRO")).toList();
        assertEquals(1, errors.size(), String.join("\n", host.log()));
        assertTrue(
                errors.getFirst()
                        .endsWith(
                                "TAP "
                                        + tap
                                        + " is gone: another process deleted it; stopping, start"
                                        + " weaved again"));
    }
}
