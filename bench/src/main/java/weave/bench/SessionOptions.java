package weave.bench;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import weave.bench.hosts.agent.LocalAgent;
import weave.bench.traffic.Affinity;
import weave.bench.traffic.Ports;

/** The options that both ends of a two-host benchmark have. */
final class SessionOptions {
    private static final int PORT_MIN = 1024;
    private static final int PORT_MAX = 65_535;
    private static final int WEAVED_FIRST = 6781;
    private static final int WEAVED_LAST = 6784;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(
            names = "--port",
            paramLabel = "<port>",
            description =
                    "First of the 100 TCP and UDP ports to use; the same at both ends."
                            + " [${DEFAULT-VALUE}]")
    private int port = Ports.DEFAULT_FIRST;

    @Option(
            names = "--allow-disruption",
            description =
                    "Allow variants that affect this host's other traffic: AF_XDP, which may drop"
                        + " the link for seconds, --big-tcp=on, and ESP beside an installation that"
                        + " uses it. Both ends need it.")
    private boolean allowsDisruption;

    @Option(
            names = "--cpus",
            paramLabel = "<list>",
            description =
                    "Pin this host's sending and receiving threads to these CPUs in turn, such as"
                            + " 2,4-7. [any]")
    private String cpus;

    @Mixin private WeavedProgram weaved;

    LocalAgent.Settings settings() {
        Options.checkRange(command, "--port", port, PORT_MIN, PORT_MAX - Ports.COUNT + 1);
        Ports ports = new Ports(port);
        Options.check(
                command,
                ports.last() < WEAVED_FIRST || port > WEAVED_LAST,
                "--port: the range " + ports + " includes weaved's own ports");
        return new LocalAgent.Settings(weaved.path(), ports, affinity(), allowsDisruption);
    }

    private Affinity affinity() {
        try {
            return cpus == null ? Affinity.ANY : Affinity.parse(cpus);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(command.commandLine(), "--cpus: " + e.getMessage());
        }
    }
}
