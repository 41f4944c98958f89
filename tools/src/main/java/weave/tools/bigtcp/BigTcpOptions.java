package weave.tools.bigtcp;

import picocli.CommandLine.Option;
import weave.tools.daemon.config.Arguments;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.FlagGroup;
import weave.tools.daemon.config.NodeConfig;

/** The flag of BIG TCP. */
public final class BigTcpOptions implements FlagGroup<BigTcpOptions.Mode> {
    /** Which limits weaved raises. */
    public enum Mode {
        /** Those of containers, as far as the uplink's allow. */
        AUTO,
        /** Those of the uplink too. */
        ON,
        OFF
    }

    @Option(
            names = "--big-tcp",
            paramLabel = "auto|on|off",
            description =
                    "GSO packets above 64 KB: auto follows the uplink's limits; on also raises"
                            + " them. [auto]")
    String mode;

    @Override
    public Mode settings(NodeConfig node, Environment environment) {
        return switch (Arguments.word(mode, "auto")) {
            case "auto" -> Mode.AUTO;
            case "on", "true" -> Mode.ON;
            case "off", "false" -> Mode.OFF;
            default -> throw Arguments.wrong("--big-tcp", mode, "auto, on or off");
        };
    }
}
