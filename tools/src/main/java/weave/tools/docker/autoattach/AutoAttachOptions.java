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
            description = "Attach starting containers that have WEAVE_CIDR.")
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
