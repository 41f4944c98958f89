package weave.tools.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Commands that articles show, and that are gone. */
class FormerCommandTest {
    @Test
    void shouldAnswerWithTheLineToTypeToday() {
        assertAnswer(
                "C=$(docker run $(weave dns-args) -d -h a --name=c1 -ti busybox sh -c 'sleep 1')"
                        + " && weave attach 10.2.1.1/24 $C",
                "run",
                "10.2.1.1/24",
                "--with-dns",
                "-h",
                "a",
                "--name=c1",
                "-ti",
                "busybox",
                "sh",
                "-c",
                "sleep 1");
        assertAnswer("C=$(docker run $(weave dns-args) -d IMAGE) && weave attach $C", "run");
        assertAnswer(
                "docker start c1 && weave attach 10.2.1.1/24 c1", "start", "10.2.1.1/24", "c1");
        assertAnswer("docker restart c1 && weave attach c1", "restart", "c1");
        assertAnswer("weave launch --proxy", "launch-proxy");
        assertAnswer("weave launch host2", "launch-router", "host2");
        assertAnswer("weave stop && weave launch --plugin=false", "stop-plugin");
    }

    private static void assertAnswer(String line, String command, String... arguments) {
        String[] all = new String[arguments.length + 1];
        all[0] = command;
        System.arraycopy(arguments, 0, all, 1, arguments.length);
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        assertEquals(
                1,
                WeaveCommand.run(all, Map.of(), new PrintWriter(out), new PrintWriter(err, true)));
        assertEquals("", out.toString());
        assertEquals(
                "weave: 'weave " + command + "' has been removed; use: " + line + "\n",
                err.toString());
    }
}
