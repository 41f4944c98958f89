package weave.tools.cli;

import static weave.tools.cli.command.CommandException.requireSuccess;

import java.io.Console;
import java.io.IOException;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import weave.kernel.link.Links;
import weave.tools.cli.client.ControlDeniedException;
import weave.tools.cli.client.DepartureClient;
import weave.tools.cli.command.CommandException;
import weave.tools.cli.command.Daemon;
import weave.tools.cli.command.ExitStatus;
import weave.tools.cli.command.Subcommand;
import weave.tools.cli.containers.DnsClients;
import weave.tools.daemon.config.IdentityFlag;
import weave.tools.daemon.config.IdentitySettings;
import weave.tools.host.Distribution;
import weave.tools.host.WeaveBridge;
import weave.tools.membership.Departure;
import weave.tools.membership.MemberFiles;
import weave.tools.support.FileTrouble;
import weave.tools.support.http.BareHttp;
import weave.tools.support.http.Response;

/** {@code weave reset}. */
@Command(
        name = "reset",
        description = {
            "Removes this host from the network permanently.",
            "",
            "Transfers the host's IP address ranges to another peer, stops the daemon, detaches all"
                + " containers, and removes the bridge, the iptables rules and the state, including"
                + " the host's key. A member tells the others that it leaves.",
            "",
            "On the network's only administrator, it asks first if it runs on a terminal, and warns"
                    + " otherwise."
        },
        footer = {"", "Examples:", "  weave reset", "  weave reset --force --interface=weave1"})
final class ResetCommand extends Subcommand {
    @Option(
            names = "--force",
            description =
                    "Clean up even if the daemon is not running and cannot transfer its address"
                            + " ranges.")
    private boolean force;

    @Option(
            names = {"--interface", "--weave-bridge"},
            paramLabel = "<name>",
            description =
                    "Bridge to remove if the daemon is not running. [from weaved.conf, or weave]")
    private String bridge;

    @Option(
            names = "--db-prefix",
            paramLabel = "<path>",
            description = "State file prefix, as given to weaved, if the daemon is not running.")
    private String databasePrefix;

    @Override
    public Integer call() throws IOException {
        DnsClients clients = DnsClients.find();
        int status = reset();
        clients.restoreOrphans(weave::complain);
        return status;
    }

    private int reset() throws IOException {
        DepartureClient departure = new DepartureClient(weave.address());
        try {
            departure.warning().ifPresent(this::confirm);
            BareHttp.Reply left = weave.client().leave();
            // Without address allocation there is nothing to hand over.
            if (!left.isSuccess() && left.status() != Response.NOT_FOUND && !force) {
                return weave.print(left);
            }
            departure.announce().ifPresent(weave::complain);
        } catch (ControlDeniedException denied) {
            throw denied;
        } catch (IOException absent) {
            if (force) {
                // Without a terminal, the daemon that cleans up gives the warning.
                if (terminal().isPresent()) {
                    storedWarning().ifPresent(this::confirm);
                }
                return cleanUp();
            }
            if (absent instanceof SocketException && isFresh()) {
                weave.complain("weaved is not running, and there is nothing to remove");
                return ExitStatus.OK;
            }
            throw new CommandException(
                    "weaved is not running; unable to remove this host from the network."
                            + " Re-launch weaved before reset"
                            + (weave.installation().file().isPresent()
                                    ? " (" + weave.installation().startCommand() + ")"
                                    : "")
                            + ", or use --force to override.");
        }
        List<String> answer = requireSuccess(weave.client().stop(true)).lines().toList();
        Daemon.awaitEnd(answer.isEmpty() ? "" : answer.getFirst());
        // A daemon on another host names a file whose namesake here still has its key.
        Optional<Path> flags = answer.stream().skip(2).findFirst().map(Path::of);
        int status = flags.map(file -> removeFlag(file, true)).orElse(ExitStatus.OK);
        Path left = Path.of(answer.size() < 2 ? "" : answer.get(1));
        if (!Files.isRegularFile(left)) {
            return status;
        }
        Files.readAllLines(left).forEach(weave::complain);
        if (Files.isWritable(left)) {
            Files.deleteIfExists(left);
        }
        return ExitStatus.FAILED;
    }

    private void confirm(String warning) {
        weave.complain("warning: " + warning);
        terminal()
                .ifPresent(console -> {
                    String answer = console.readLine("Reset this host anyway? [y/N] ");
                    if (answer == null || !answer.strip().matches("(?i)y|yes")) {
                        throw new CommandException("nothing was changed");
                    }
                });
    }

    private static Optional<Console> terminal() {
        return Optional.ofNullable(System.console()).filter(Console::isTerminal);
    }

    private Optional<String> storedWarning() {
        Path file = Path.of(identityFile().orElse(databasePrefix() + IdentitySettings.FILE));
        var settings = new IdentitySettings(file, false, false, Optional.empty());
        return new MemberFiles(settings, databasePrefix()).stored().flatMap(Departure::warning);
    }

    /** Removes {@code --identity-file}, with which the daemon would not start again. */
    private int removeFlag(Path file, boolean isKeptWithKey) {
        try {
            boolean isKept =
                    isKeptWithKey && IdentityFlag.valueIn(file).filter(Files::exists).isPresent();
            if (!isKept && IdentityFlag.remove(file)) {
                weave.complain("removed " + IdentitySettings.FLAG + " from " + file);
            }
            return ExitStatus.OK;
        } catch (IOException e) {
            weave.complain(
                    "cannot edit %s: %s; remove %s from it, or weaved will not start"
                            .formatted(file, FileTrouble.reason(e), IdentitySettings.FLAG));
            return ExitStatus.FAILED;
        }
    }

    /** The configured identity file, unless the options name another daemon's state. */
    private Optional<String> identityFile() {
        return weave.configured(IdentitySettings.FLAG)
                .filter(_ -> databasePrefix().equals(weave.configuredDatabasePrefix()));
    }

    /** Whether no daemon has ever run here, or a reset was the last that it did. */
    private boolean isFresh() {
        String name = bridge();
        return Files.notExists(Path.of(databasePrefix() + "state.db"))
                && Files.notExists(Path.of(databasePrefix() + IdentitySettings.FILE))
                && identityFile().isEmpty()
                && !Links.isThere(name)
                && !WeaveBridge.isAtWork(name);
    }

    private String bridge() {
        return bridge == null ? weave.configuredBridge() : bridge;
    }

    private String databasePrefix() {
        return databasePrefix == null ? weave.configuredDatabasePrefix() : databasePrefix;
    }

    private int cleanUp() throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Distribution.home().resolve("bin/weaved").toString());
        command.add("--reset");
        command.add("--interface=" + bridge());
        command.add("--db-prefix=" + databasePrefix());
        Optional<String> identity = identityFile();
        identity.ifPresent(file -> command.add(IdentitySettings.FLAG + "=" + file));
        Process process = new ProcessBuilder(command).inheritIO().start();
        try {
            boolean isClean = process.waitFor() == 0;
            int status =
                    identity.flatMap(_ -> weave.installation().file())
                            .filter(_ -> isClean)
                            .map(file -> removeFlag(file, false))
                            .orElse(ExitStatus.OK);
            return isClean ? status : ExitStatus.FAILED;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return ExitStatus.FAILED;
        }
    }
}
