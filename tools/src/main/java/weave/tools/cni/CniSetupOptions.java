package weave.tools.cni;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import picocli.CommandLine.Option;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.FlagGroup;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.config.UsageException;

/** {@code --setup-cni} and its folders; the setting is empty if the daemon installs nothing. */
public final class CniSetupOptions implements FlagGroup<Optional<CniFiles>> {
    @Option(names = "--setup-cni", description = "Install the CNI plugins and their configuration.")
    boolean isOn;

    @Option(
            names = "--cni-bin-dir",
            paramLabel = "<folder>",
            description = "Directory for the plugins. [/opt/cni/bin]")
    Path programs;

    @Option(
            names = "--cni-conf-dir",
            paramLabel = "<folder>",
            description = "Directory for the configuration. [/etc/cni/net.d]")
    Path configurations;

    @Override
    public Optional<CniFiles> settings(NodeConfig node, Environment environment) {
        if (!isOn) {
            if (programs != null || configurations != null) {
                throw new UsageException("--cni-bin-dir and --cni-conf-dir need --setup-cni");
            }
            return Optional.empty();
        }
        return Optional.of(
                new CniFiles(
                        List.of(folder("--cni-bin-dir", programs, CniFiles.PROGRAM_FOLDER)),
                        folder("--cni-conf-dir", configurations, CniFiles.CONFIGURATION_FOLDER),
                        hairpin(environment)));
    }

    private static Path folder(String flag, Path given, Path byDefault) {
        if (given != null && !given.isAbsolute()) {
            throw new UsageException(flag + ": \"" + given + "\": want an absolute path");
        }
        return Objects.requireNonNullElse(given, byDefault);
    }

    private static boolean hairpin(Environment environment) {
        String value = Objects.requireNonNullElse(environment.variable("HAIRPIN_MODE"), "true");
        if (!value.equalsIgnoreCase("true") && !value.equalsIgnoreCase("false")) {
            throw new UsageException("HAIRPIN_MODE: \"" + value + "\": want true or false");
        }
        return Boolean.parseBoolean(value);
    }
}
