package weave.tools.mesh;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import weave.core.peer.PeerName;
import weave.gossip.crypto.Keyring;
import weave.gossip.crypto.Password;
import weave.gossip.membership.MeshMembership;
import weave.gossip.mesh.MeshRouter;
import weave.tools.daemon.Service;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;
import weave.tools.support.HostException;
import weave.tools.support.http.Response;
import weave.tools.support.http.Routes;
import weave.tools.support.task.Scheduler;

/** Keeps the mesh's keyring in step with the configured passwords. */
public final class PasswordService implements Service {
    private final boolean isTransition;
    private final List<Password> initial;
    private final Optional<PasswordWatch> watch;
    private MeshRouter mesh;
    private List<Password> current;
    private Consumer<List<Password>> listener = _ -> {};

    /**
     * Reads the passwords. Call it before the daemon changes anything on the host.
     *
     * @throws HostException if the password file is unusable
     */
    public PasswordService(NodeConfig config) {
        isTransition = config.passwords().isTransition();
        watch = config.passwords().file().map(path -> open(path, config.identity().isInUse()));
        initial =
                watch.map(file -> file.current().passwords())
                        .orElseGet(() -> Keyring.of(config.password()).passwords());
    }

    private static PasswordWatch open(Path path, boolean isMember) {
        try {
            return new PasswordWatch(path, isMember);
        } catch (IOException e) {
            String hint =
                    isMember
                            ? "; a member that needs no password has an empty file, or no such flag"
                            : "; copy it from another host, or for a new mesh run: weave password"
                                    + " generate";
            boolean isMissing = e.getCause() instanceof NoSuchFileException;
            throw new HostException(
                    "--password-file: " + e.getMessage() + (isMissing ? hint : ""), e);
        }
    }

    /** Gives the passwords to a mesh that has not started yet. */
    public void protect(MeshRouter router, Executor loop) {
        mesh = router;
        use(initial);
        watch.ifPresent(file -> file.onChange(next -> loop.execute(() -> use(next))));
        watch.ifPresent(file -> mesh.membership().onChange(file::becameMember));
    }

    /** Whether any password is in use. On the control loop. */
    public boolean hasAny() {
        return !current.isEmpty();
    }

    private void use(List<Password> passwords) {
        mesh.useKeyring(new Keyring(passwords, isTransition));
        current = passwords;
        listener.accept(passwords);
    }

    /** Passes the passwords to a listener, now and after each change. On the control loop. */
    void follow(Consumer<List<Password>> follower) {
        listener = follower;
        follower.accept(current);
    }

    @Override
    public String name() {
        return "passwords";
    }

    @Override
    public void begin(Scheduler scheduler) {
        watch.ifPresent(file -> file.start(scheduler));
    }

    @Override
    public void addRoutes(Routes routes) {
        routes.add(
                "GET",
                "/password",
                request -> {
                    request.expect();
                    String page = PasswordPage.of(mesh.keyringStatus(), members());
                    return CompletableFuture.completedStage(Response.text(Response.OK, page));
                });
    }

    /** The connected members; empty if this host is none itself. */
    private Optional<Set<PeerName>> members() {
        return mesh.membership()
                .current()
                .map(_ ->
                        mesh.membership().neighbours().stream()
                                .filter(peer -> peer.key().isPresent())
                                .map(MeshMembership.Neighbour::name)
                                .collect(Collectors.toSet()));
    }

    @Override
    public List<Finding> findings() {
        List<Finding> findings = new ArrayList<>();
        watch.ifPresent(file -> {
            file.failure().ifPresent(why -> findings.add(unusable(file.path(), why)));
            if (file.current().isExposed()) {
                findings.add(exposed(file.path()));
            }
        });
        if (isTransition) {
            findings.add(transition());
        }
        return findings;
    }

    private static Finding unusable(Path path, String why) {
        return Finding.fail(
                Reasons.PASSWORD_FILE_UNUSABLE,
                path.toString(),
                why + "; the previous passwords stay in use, and the daemon would not start again",
                "repair the file");
    }

    private static Finding exposed(Path path) {
        return Finding.warn(
                Reasons.PASSWORD_FILE_EXPOSED,
                path.toString(),
                "every local user can read the passwords in " + path,
                "chmod -R o= " + path);
    }

    private Finding transition() {
        long unencrypted =
                mesh.membership().neighbours().stream().filter(peer -> !peer.isEncrypted()).count();
        String lacking = hasAny() ? "password" : "certificate";
        return Finding.warn(
                Reasons.ENCRYPTION_TRANSITION,
                "encryption",
                "peers without a %s are accepted; unencrypted connections: %d"
                        .formatted(lacking, unencrypted),
                transitionRemedy(unencrypted == 0));
    }

    private String transitionRemedy(boolean areAllEncrypted) {
        if (!mesh.isEncrypted()) {
            return "run weave invite on the first host, and weave join on each other";
        }
        if (areAllEncrypted) {
            return "when every host "
                    + (hasAny() ? "has the password" : "is a member")
                    + ", remove --encryption-transition";
        }
        return (hasAny() ? "give the password to" : "run weave join on")
                + " the peers that `weave password status` shows as unencrypted";
    }

    @Override
    public void close() {
        watch.ifPresent(PasswordWatch::close);
    }
}
