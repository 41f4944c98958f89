package weave.tools.hosts;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Stream;
import weave.testkit.NetworkNamespace;
import weave.testkit.NetworkNamespace.Result;
import weave.tools.cli.WeaveCommand;

/** Runs {@code weave} in a host's network namespace. A JVM for each call would dominate a test. */
final class Cli {
    /**
     * Commands that only send requests and read files, for which a thread in the namespace is as
     * good as a process. The others start programs, handle signals or read /proc/self and /sys.
     * {@code status} is missing because its launcher starts no JVM.
     */
    private static final Set<String> IN_PROCESS =
            Set.of(
                    "attach",
                    "connect",
                    "detach",
                    "dns-add",
                    "dns-args",
                    "dns-lookup",
                    "dns-remove",
                    "env",
                    "expose",
                    "flows",
                    "forget",
                    "hide",
                    "invite",
                    "ipam",
                    "members",
                    "ping",
                    "policy",
                    "prime",
                    "ps",
                    "report",
                    "revoke",
                    "rmpeer",
                    "stop",
                    "trace");

    /** Another distribution under test has another CLI than this JVM. */
    private static final boolean HAS_SAME_CLASSES =
            Host.DIST.equals(Path.of("target/dist").toAbsolutePath());

    private Cli() {}

    static Result run(NetworkNamespace namespace, String... arguments) {
        if (!HAS_SAME_CLASSES || arguments.length == 0 || !IN_PROCESS.contains(arguments[0])) {
            return runProcess(namespace, arguments);
        }
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        try {
            int exit =
                    namespace.call(() ->
                            WeaveCommand.run(
                                    arguments,
                                    System.getenv(),
                                    new PrintWriter(out),
                                    new PrintWriter(err)));
            return new Result(exit, out.toString(), err.toString());
        } catch (Exception e) {
            throw new AssertionError("weave " + String.join(" ", arguments), e);
        }
    }

    static Result runProcess(NetworkNamespace namespace, String... arguments) {
        return namespace.run(
                Stream.concat(Stream.of(Host.WEAVE), Stream.of(arguments)).toArray(String[]::new));
    }
}
