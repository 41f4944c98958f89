package weave.tools.membership;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import weave.core.peer.PeerName;
import weave.gossip.membership.HostIdentity;
import weave.gossip.membership.Membership;
import weave.tools.daemon.StartRefusal;
import weave.tools.daemon.config.IdentitySettings;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.support.FileTrouble;
import weave.tools.support.HostException;

/** The files of a member, and the check of its identity at the start. */
public record MemberFiles(IdentitySettings identity, String databasePrefix) {
    private static final String REJOIN =
            "run `weave join` here with a new token (set WEAVE_CONFIG to the file of weaved's"
                    + " flags, unless that is /etc/weave/weaved.conf)";

    public static MemberFiles of(NodeConfig config) {
        return new MemberFiles(config.identity(), config.databasePrefix());
    }

    Path log() {
        return Path.of(databasePrefix + "members.db");
    }

    Path documents() {
        return Path.of(databasePrefix + "members.documents");
    }

    DepartureFile departure() {
        return new DepartureFile(Path.of(databasePrefix + "departure"));
    }

    /** The membership as the files have it; empty without a usable key. Nothing is written. */
    public Optional<Membership> stored() {
        try {
            return readIdentity()
                    .map(new MemberStore(this, Runnable::run, InstantSource.system())::load);
        } catch (HostException _) {
            return Optional.empty();
        }
    }

    /** Before a reset deletes the key, saves this host's departure for its next join. */
    public void saveDeparture(Membership own) throws IOException {
        departure().write(own.signDeparture());
    }

    Path lastSeen() {
        return Path.of(databasePrefix + "members.seen");
    }

    /** What a reset deletes. A mistaken flag must not make it delete an unrelated file. */
    public List<Path> all() {
        return Stream.concat(
                        Stream.of(
                                log(),
                                documents(),
                                lastSeen(),
                                Path.of(identity.file() + ".pending"),
                                identity.peersFile(),
                                Path.of(databasePrefix + IdentitySettings.FILE)),
                        Stream.of(identity.file()).filter(it -> new IdentityFile(it).hasHeader()))
                .flatMap(file -> Stream.of(file, Path.of(file + ".new")))
                .toList();
    }

    /**
     * Reads and checks the identity for a starting daemon that has locked the state.
     *
     * @throws HostException if the daemon must not start; {@link StartRefusal} has the reason too
     */
    public Optional<HostIdentity> identityFor(PeerName name, boolean isKubernetesNode) {
        StartRefusal note = new StartRefusal(databasePrefix);
        try {
            Optional<HostIdentity> own = readIdentity();
            own.ifPresent(it -> requireUsable(it, name, isKubernetesNode));
            note.clear();
            return own;
        } catch (HostException refusal) {
            note.write(refusal.getMessage());
            throw refusal;
        }
    }

    /**
     * Reads the identity; empty on a host that is no member.
     *
     * @throws HostException if the host should have one, and it is unusable
     */
    public Optional<HostIdentity> readIdentity() {
        Path file = identity.file();
        if (!identity.isInUse() && !Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            return Optional.empty();
        }
        try {
            return Optional.of(new IdentityFile(file).read());
        } catch (IOException e) {
            throw refusal(
                    "cannot read this host's key in " + file + ": " + FileTrouble.reason(e),
                    "restore the file, or revoke this host on an administrator and " + REJOIN);
        }
    }

    private void requireUsable(HostIdentity own, PeerName name, boolean isKubernetesNode) {
        Path file = identity.file();
        if (isKubernetesNode) {
            throw new HostException(
                    "--kubernetes: this host is a member by %s, but a cluster uses passwords;"
                                    .formatted(file)
                            + " delete the file, and use --password-file");
        }
        PeerName certified = own.certificate().name();
        if (!certified.equals(name)) {
            throw refusal(
                    "the key in %s belongs to peer %s(%s), but this host is %s"
                            .formatted(file, certified, own.certificate().nickName(), name),
                    "on a cloned machine, %s; on the original, start weaved with --name=%s"
                            .formatted(REJOIN, certified));
        }
    }

    private HostException refusal(String problem, String remedy) {
        String flag = identity.isRequired() ? IdentitySettings.FLAG + ": " : "";
        return new HostException(flag + problem + "; " + remedy);
    }
}
