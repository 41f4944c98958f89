package weave.tools.docker.autoattach;

import picocli.CommandLine.Option;
import weave.tools.daemon.config.Arguments;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.FlagGroup;
import weave.tools.daemon.config.NodeConfig;

/** {@code --attach}; the setting is true if containers are attached by their label. */
public final class AutoAttachOptions implements FlagGroup<Boolean> {
    @Option(
            names = "--attach",
            paramLabel = "label",
            description =
                    "With label: attach Docker containers automatically at start if they have"
                            + " WEAVE_CIDR as a label or environment variable. [none]")
    String attach;

    @Override
    public Boolean settings(NodeConfig node, Environment environment) {
        if (Arguments.isEmpty(attach)) {
            return false;
        }
        if (!attach.equals("label")) {
            throw Arguments.wrong("--attach", attach, "label, or nothing");
        }
        return true;
    }
}
