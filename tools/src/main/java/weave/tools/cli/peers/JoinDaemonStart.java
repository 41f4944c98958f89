package weave.tools.cli.peers;

import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import weave.core.peer.PeerName;
import weave.gossip.membership.HostIdentity;
import weave.gossip.membership.JoinToken;
import weave.gossip.membership.SignedDocument;
import weave.gossip.text.PlainText;
import weave.tools.cli.client.ControlDeniedException;
import weave.tools.cli.client.MembersClient;
import weave.tools.cli.command.Daemon;
import weave.tools.cli.command.Invocation;
import weave.tools.cli.command.Subcommand;
import weave.tools.daemon.NodeName;
import weave.tools.daemon.NodeState;
import weave.tools.daemon.StartRefusal;
import weave.tools.daemon.config.IdentitySettings;
import weave.tools.membership.DepartureFile;
import weave.tools.membership.IdentityFile;
import weave.tools.membership.InterimIdentity;
import weave.tools.membership.join.IssuerClient;
import weave.tools.membership.join.JoinException;
import weave.tools.membership.join.Remedies;
import weave.tools.support.FileTrouble;
import weave.tools.support.HostException;

/**
 * Gets {@code weave join} a running daemon: waits for one that is starting, and starts the
 * installed service. A host without a usable key first founds a network of its own, which the join
 * replaces, so that its daemon starts and is never open.
 */
final class JoinDaemonStart {
    private static final Duration START_WITHIN = Duration.ofSeconds(15);

    /** Exists if systemd has booted the host: sd_booted(3). */
    private static final Path SYSTEMD = Path.of("/run/systemd/system");

    private final Invocation weave;
    private final JoinToken token;

    JoinDaemonStart(Invocation weave, JoinToken token) {
        this.weave = weave;
        this.token = token;
    }

    MembersClient connect() throws IOException, JoinException, InterruptedException {
        Optional<MembersClient> running = tryToConnect();
        if (running.isPresent()) {
            return running.get();
        }
        boolean isInstalled =
                Subcommand.isRoot()
                        && weave.isInstalledDaemon()
                        && weave.installation().file().isPresent();
        boolean hasNewKey = isInstalled && replaceUnusableKey();
        String command = weave.installation().startCommand();
        if (isInstalled && command.startsWith("systemctl") && Files.isDirectory(SYSTEMD)) {
            startService();
        } else if (hasNewKey) {
            throw new JoinException(
                    "weaved can start again; run `" + command + "`, and repeat this command");
        }
        long deadline = System.nanoTime() + START_WITHIN.toNanos();
        while (running.isEmpty() && deadline - System.nanoTime() > 0) {
            Daemon.pause();
            running = tryToConnect();
        }
        return running.isPresent() ? running.get() : MemberCommands.connect(weave);
    }

    private Optional<MembersClient> tryToConnect() throws ControlDeniedException {
        try {
            return Optional.of(MemberCommands.connect(weave));
        } catch (ControlDeniedException denied) {
            throw denied;
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /** Changes nothing unless the issuer would admit this host. */
    private boolean replaceUnusableKey() throws IOException, JoinException, InterruptedException {
        String prefix = weave.configuredDatabasePrefix();
        Optional<Path> flagged = weave.configured(IdentitySettings.FLAG).map(Path::of);
        IdentityFile file =
                new IdentityFile(flagged.orElse(Path.of(prefix + IdentitySettings.FILE)));
        if (flagged.isEmpty() && Files.notExists(file.path())) {
            return false;
        }
        PeerName name = peerName(prefix);
        if (identityIn(file).filter(it -> it.certificate().name().equals(name)).isPresent()) {
            return false;
        }
        HostIdentity interim = InterimIdentity.create(name);
        Optional<SignedDocument> departure =
                new DepartureFile(Path.of(prefix + "departure")).read(token.network());
        IssuerClient.Answer answer =
                new IssuerClient(token, name, "", departure, weave::complain)
                        .preview(interim.key());
        Remedies.accepted(answer.outcome(), answer.given(), name);
        try {
            Files.createDirectories(file.path().toAbsolutePath().getParent());
            if (Files.isRegularFile(file.path()) && identityIn(file).isEmpty()) {
                // The flag may name an unrelated file by mistake.
                Files.copy(
                        file.path(),
                        Path.of(file.path() + ".damaged"),
                        REPLACE_EXISTING,
                        COPY_ATTRIBUTES);
            }
            file.write(interim);
        } catch (IOException e) {
            throw new JoinException(
                    "cannot write %s: %s; repair that, and repeat the command"
                            .formatted(file.path(), FileTrouble.reason(e)));
        }
        new StartRefusal(prefix).clear();
        weave.complain("replaced the unusable key in " + file.path());
        return true;
    }

    /** The name that the daemon will choose. */
    private PeerName peerName(String prefix) throws JoinException {
        try {
            PeerName given =
                    weave.configured("--name", "-name").map(PlainText::peerName).orElse(null);
            return NodeName.find(given, weave.configuredBridge(), NodeState.look(prefix)).name();
        } catch (IOException | HostException | IllegalArgumentException e) {
            throw new JoinException("weaved is not running, and cannot start: " + e.getMessage());
        }
    }

    /** Empty if the file is missing or damaged. */
    static Optional<HostIdentity> identityIn(IdentityFile file) {
        try {
            return Optional.of(file.read());
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /** Returns when the daemon is ready, also if it was starting already. */
    private void startService() throws IOException, JoinException, InterruptedException {
        weave.complain("starting weaved");
        // Failed starts may have reached systemd's limit.
        systemctl("reset-failed");
        if (systemctl("start") != 0) {
            throw new JoinException("weaved does not start; see `journalctl -u weaved`");
        }
    }

    private static int systemctl(String verb) throws IOException, InterruptedException {
        return new ProcessBuilder("systemctl", verb, "weaved")
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start()
                .waitFor();
    }
}
