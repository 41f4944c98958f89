package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** Random loss is not a broken path. */
@Privileged
@Soak
class LossySleeveIT {
    private static final String LOSE =
            "iptables -A INPUT -i eth0 -m statistic --mode random --probability 0.1 -j DROP";

    /** Longer than any timeout of a connection. */
    private static final int SECONDS = 70;

    private static final Pattern LOSS = Pattern.compile("([\\d.]+)% packet loss");
    private static final Pattern INTERRUPTION = Pattern.compile("connection (interrupted|deleted)");

    @RegisterExtension final Lab lab = Lab.sleeve();

    @Test
    void shouldKeepTheConnectionWhenATenthOfAllPacketsIsLost() {
        Host one = lab.host("one");
        Host two = lab.host("two");
        lab.cable(one, two);
        one.start();
        two.start("--peers=" + one.address());
        one.awaitCarriedBy("sleeve", two);
        Container left = lab.container(one);
        Container right = lab.container(two);
        left.awaitReaches(right, Host.SOON);
        List<Host> hosts = List.of(one, two);

        hosts.forEach(host -> host.namespace().run("sh", "-c", LOSE).orFail());
        String summary =
                left.namespace().run("ping", "-nq", "-i0.02", "-w" + SECONDS, right.ip()).orFail();

        // A round trip has two packets.
        Matcher loss = LOSS.matcher(summary);
        assertTrue(loss.find(), summary);
        assertEquals(19, Double.parseDouble(loss.group(1)), 7, summary);
        for (Host host : hosts) {
            assertEquals(
                    List.of(), host.log().stream().filter(INTERRUPTION.asPredicate()).toList());
        }
        assertTrue(one.connectedTo(two) && two.connectedTo(one));
    }
}
