package weave.tools.daemon.config;

import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import weave.core.peer.PeerName;
import weave.gossip.crypto.SessionListener;
import weave.gossip.mesh.MeshConfig;
import weave.gossip.mesh.TrustedSubnets;
import weave.gossip.text.PlainText;
import weave.tools.host.firewall.Firewall;
import weave.tools.host.monitor.HostState;
import weave.tools.support.http.HttpAddress;

/**
 * The validated settings that features share. A feature's own come from its {@link FlagGroup}.
 *
 * @param bridge the name of the bridge
 * @param mtu of the bridge, the TAP and the containers, in bytes, unless it is automatic
 * @param host the address to listen on; {@code null} for all
 * @param port of TCP and UDP
 * @param name this peer's name; {@code null} to find one
 * @param password {@code null} without one; never shown
 * @param passwords the password file and the transition mode
 * @param frameCipher restricts the ciphers that sleeve offers
 * @param keyLog the file for the keys of encrypted connections; empty if they are secret
 * @param connectionLimit 0 for no limit
 * @param topologyDeltas whether weaved neighbours are told what changed in the topology instead of
 *     whole records
 * @param minProtocolVersion 1 or 2
 * @param timeScale divides the timers of the protocol
 * @param control who may use the control API
 * @param refusesContainerPeers whether mesh connections and tunnel packets from containers are
 *     refused
 * @param page who may look at it
 * @param databasePrefix what the paths of the state's files begin with
 * @param resume whether to go on with the last run's peers
 * @param docker where Docker listens
 * @param dockerBridge the name of Docker's bridge
 * @param isKubernetesNode whether {@code --kubernetes} is given
 * @param peers to connect to, as given
 */
public record NodeConfig(
        String bridge,
        int mtu,
        boolean isMtuAutomatic,
        InetAddress host,
        int port,
        PeerName name,
        String nickname,
        byte[] password,
        PasswordSettings passwords,
        IdentitySettings identity,
        CipherChoice frameCipher,
        Optional<Path> keyLog,
        TrustedSubnets trustedSubnets,
        int connectionLimit,
        boolean discovery,
        boolean topologyDeltas,
        int minProtocolVersion,
        int timeScale,
        HttpAddress httpAddress,
        HttpAddress statusAddress,
        HttpAddress metricsAddress,
        ControlSettings control,
        boolean refusesContainerPeers,
        PageAccess page,
        String databasePrefix,
        Level logLevel,
        boolean resume,
        HttpAddress docker,
        String dockerBridge,
        boolean isKubernetesNode,
        List<String> peers) {
    public static final String BRIDGE_DEFAULT = "weave";

    public static final String HTTP_ADDRESS_DEFAULT = "127.0.0.1:6784";
    public static final String STATUS_ADDRESS_DEFAULT = "127.0.0.1:6782";
    public static final String DOCKER_DEFAULT = "unix:///var/run/docker.sock";
    public static final String DOCKER_BRIDGE_DEFAULT = "docker0";
    public static final String DATABASE_PREFIX_DEFAULT = "/var/lib/weave/weave";

    /** The mesh's parameters once the peer's name is known, and the short id to begin with. */
    public MeshConfig mesh(PeerName peerName, int shortId, SessionListener sessions) {
        return MeshConfig.builder(peerName, nickname)
                .shortId(shortId)
                .host(host)
                .port(port)
                .password(password)
                .trustedSubnets(trustedSubnets)
                .connectionLimit(connectionLimit)
                .discovery(discovery)
                .topologyDeltas(topologyDeltas)
                .protocolMin(minProtocolVersion)
                .timeScale(timeScale)
                .sessions(sessions)
                .build();
    }

    /** Whether a node starts with a password or an identity. It can gain an identity later. */
    public boolean isEncrypted() {
        return password != null || passwords.file().isPresent() || identity.isInUse();
    }

    /** The firewall of a daemon with this configuration. */
    public Firewall firewall(HostState state) {
        return new Firewall(state, bridge, controlPort(), dockerBridge, port);
    }

    /** The port of the control API at 127.0.0.1; 0 if it is not served there. */
    private int controlPort() {
        if (httpAddress instanceof HttpAddress.Tcp tcp) {
            InetAddress listening = tcp.address().getAddress();
            if (listening.isLoopbackAddress() || listening.isAnyLocalAddress()) {
                return tcp.address().getPort();
            }
        }
        return 0;
    }

    /** Whether the daemon runs unencrypted although an empty password was given explicitly. */
    public boolean isPasswordEmpty() {
        return control.hasEmptyPassword() && !isEncrypted();
    }

    /** Whether the password has blanks or quotes around it, which may have got there by mistake. */
    public boolean isPasswordDoubtful() {
        String text = password == null ? "" : new String(password, StandardCharsets.UTF_8);
        return !PlainText.value(text).equals(text);
    }

    /** Leaves the password out: it never reaches a log. */
    @Override
    public String toString() {
        return "NodeConfig[" + bridge + " port " + port + " peers " + peers + "]";
    }
}
