package weave.tools.cni;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Finding.Severity;
import weave.tools.daemon.findings.Reasons;
import weave.tools.support.FileTrouble;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;

/**
 * Installs the CNI files for {@code --setup-cni}, retries failures, and reports what keeps runtimes
 * from using them. Once a file is installed, others may replace it: a newer daemon, or an operator
 * who deletes the configuration to move to another network.
 */
final class CniInstaller implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved.cni");
    private static final Duration INTERVAL = Duration.ofSeconds(5);
    private static final String WRITE_REMEDY =
            "make the folder writable or free space on its disk, and the daemon retries; after"
                    + " changing the host's mount, restart the daemon's pod or container";

    private final CniFiles files;
    private final ProgramSource program;
    private final BooleanSupplier needsNftables;
    private final Task task = new Task("cni files", this::run).every(INTERVAL);
    private boolean hasInstalledPrograms;
    private boolean hasSuppliedLoopback;
    private boolean hasInstalledConfiguration;
    private volatile List<Finding> findings = List.of();

    /** Locates the plugin in the distribution. */
    interface ProgramSource {
        Path path() throws IOException;
    }

    CniInstaller(CniFiles files, ProgramSource program, BooleanSupplier needsNftables) {
        this.needsNftables = needsNftables;
        this.files = files;
        this.program = program;
    }

    /** Does not block: a folder may be on a slow disk. */
    void start(Scheduler scheduler) {
        scheduler.start(task);
    }

    List<Finding> findings() {
        return findings;
    }

    synchronized void run() {
        List<Finding> found = new ArrayList<>();
        installPrograms(found);
        List<Finding> loopback = List.of();
        // A configuration without its plugin would make the node ready, and every pod fail.
        if (files.hasPrograms()) {
            loopback = supplyLoopback();
            installConfiguration(found);
        }
        if (files.hasConfiguration() || found.isEmpty()) {
            found.addAll(new ConfigurationCheck(files).findings());
        }
        found.addAll(loopback);
        found.stream()
                .filter(one -> !findings.contains(one))
                .forEach(one -> LOG.log(Level.WARNING, one.message() + ": " + one.remedy()));
        findings = List.copyOf(found);
    }

    private void installPrograms(List<Finding> found) {
        if (hasInstalledPrograms && files.hasPrograms()) {
            return;
        }
        hasInstalledPrograms = false;
        try {
            files.installPrograms(program.path());
            hasInstalledPrograms = true;
        } catch (IOException failed) {
            found.add(writeFailure(Reasons.CNI_PLUGIN_NOT_INSTALLED, files.hasPrograms(), failed));
        }
    }

    private List<Finding> supplyLoopback() {
        try {
            List<Finding> problems = files.supplyLoopback(program.path(), !hasSuppliedLoopback);
            hasSuppliedLoopback = problems.isEmpty();
            return problems;
        } catch (IOException _) {
            // The distribution is missing, which installPrograms has reported.
            return List.of();
        }
    }

    private void installConfiguration(List<Finding> found) {
        if (hasInstalledConfiguration && !files.hasConfiguration()) {
            return;
        }
        try {
            if (files.updateConfiguration(
                    hasInstalledConfiguration, needsNftables.getAsBoolean())) {
                LOG.log(Level.INFO, CniFiles.written(files.configuration()));
            }
            hasInstalledConfiguration = true;
        } catch (IOException failed) {
            found.add(
                    writeFailure(
                            Reasons.CNI_CONFIGURATION_NOT_WRITTEN,
                            files.hasConfiguration(),
                            failed));
        }
    }

    private static Finding writeFailure(String reason, boolean hasOlder, IOException failed) {
        String file = failed instanceof FileSystemException named ? named.getFile() : "the plugins";
        return new Finding(
                reason,
                hasOlder ? Severity.WARN : Severity.FAIL,
                file,
                "cannot install %s: %s; %s"
                        .formatted(
                                file,
                                FileTrouble.reason(failed),
                                hasOlder
                                        ? "the previous file stays in use"
                                        : "no CNI container can start"),
                WRITE_REMEDY);
    }

    @Override
    public void close() {
        task.cancel();
    }
}
