package weave.tools.weaved;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import weave.core.bulk.EncryptedDatapath;
import weave.core.conductor.FastDatapathOverlay;
import weave.core.conductor.SleeveOverlay;
import weave.core.dataplane.Dataplane;
import weave.core.fastdp.EspKernel;
import weave.core.overlay.Overlay;
import weave.core.policy.AddressPrefix;
import weave.gossip.crypto.HkdfEspKeys;
import weave.gossip.crypto.NegotiatedFrameCiphers;
import weave.gossip.crypto.SessionListener;
import weave.gossip.mesh.MeshRouter;
import weave.gossip.mesh.NettyControlLoop;
import weave.tools.daemon.Services;
import weave.tools.datapath.DatapathConfig;
import weave.tools.datapath.EspService;
import weave.tools.datapath.HostSide;
import weave.tools.datapath.NodeDatapath;
import weave.tools.datapath.NodeEncryption;
import weave.tools.datapath.NodeUplink;
import weave.tools.host.firewall.EspFirewall;
import weave.tools.mesh.KeyLog;
import weave.tools.mesh.LoggedEsp;
import weave.tools.support.HostException;

/** A node's overlays and their encryption, which begins at the start or with membership. */
final class NodeOverlays {
    private static final Logger LOG = System.getLogger("weaved");
    private static final long KERNEL_SECONDS = 30;

    private final DatapathConfig config;
    private final HostSide host;
    private final Dataplane dataplane;
    private final NettyControlLoop loop;
    private final Optional<KeyLog> keyLog;
    private final SleeveOverlay sleeve;
    private final Optional<FastDatapathOverlay> fast;
    private final Optional<EspFirewall> espRules;
    private boolean isEncrypted;
    private volatile String espObstacle = "";

    NodeOverlays(
            DatapathConfig config,
            HostSide host,
            Dataplane dataplane,
            NettyControlLoop loop,
            Optional<KeyLog> keyLog) {
        this.config = config;
        this.host = host;
        this.dataplane = dataplane;
        this.loop = loop;
        this.keyLog = keyLog;
        sleeve = dataplane.sleeve(NegotiatedFrameCiphers.unused(), loop);
        fast =
                host.uplink().takesVxlan(config)
                        ? Optional.of(dataplane.vxlan(loop))
                        : host.kernel().map(_ -> dataplane.kernelVxlan(loop));
        fast.ifPresent(overlay -> overlay.use(config.datapath().encrypted()));
        espRules = host.kernel().map(_ -> new EspFirewall(host.state(), config.node().bridge()));
        if (host.datapath().isPresent() && (espRules.isEmpty() || !config.node().isEncrypted())) {
            NodeEncryption.clear(config);
        }
        if (config.node().isEncrypted()) {
            encrypt();
        } else {
            LOG.log(Level.INFO, "Encryption: off, no password is set");
            host.uplink().logVxlan(config, false);
        }
    }

    /** In the order of preference; sleeve is wrapped by the given function. */
    List<Overlay> list(UnaryOperator<Overlay> wrapper) {
        Overlay followed = host.uplink().followed(wrapper.apply(sleeve), dataplane, loop);
        return Stream.concat(fast.stream(), Stream.of(followed)).toList();
    }

    SessionListener sessions() {
        return keyLog.isPresent() ? keyLog.get() : SessionListener.NONE;
    }

    void addTo(Services services) {
        espRules.map(rules -> new EspService(rules, () -> espObstacle))
                .ifPresent(service -> services.add("encryption", () -> Optional.of(service)));
    }

    /**
     * Starts encrypting when the host becomes a member. That blocks the control loop once, so that
     * no handshake comes between; the mesh has just closed all its connections.
     *
     * @param onFailure ends the daemon
     */
    void follow(MeshRouter mesh, Consumer<String> onFailure) {
        mesh.membership()
                .onChange(() -> {
                    if (!isEncrypted) {
                        encryptWhileRunning(onFailure);
                    }
                });
    }

    private void encryptWhileRunning(Consumer<String> onFailure) {
        try {
            fast.map(FastDatapathOverlay::verifySenders)
                    .ifPresent(done -> done.orTimeout(KERNEL_SECONDS, TimeUnit.SECONDS).join());
            encrypt();
        } catch (RuntimeException refused) {
            String message = "cannot enable encryption: " + refused.getMessage();
            onFailure.accept(message);
            NodeDatapath.silence(config);
            throw new HostException(message, refused);
        }
    }

    private void encrypt() {
        isEncrypted = true;
        sleeve.encryptBy(NodeEncryption.ciphers(config));
        sleeve.verifySenders(
                config.node().trustedSubnets().texts().stream()
                        .flatMap(subnet -> AddressPrefix.parse(subnet).stream())
                        .toList());
        host.uplink().logVxlan(config, true);
        if (espRules.isPresent()) {
            EspKernel esp = NodeEncryption.open(config, espRules.get());
            boolean isWanted =
                    config.datapath().encrypted().mode() != EncryptedDatapath.Mode.SLEEVE;
            espObstacle = isWanted ? esp.trouble() : "";
            fast.orElseThrow()
                    .encryptBy(
                            dataplane.tunnels(
                                    keyLog.isPresent() ? new LoggedEsp(esp, keyLog.get()) : esp,
                                    new HkdfEspKeys(new SecureRandom()),
                                    config.datapath().espRekey()));
        } else if (!NodeUplink.hasTrustedSubnets(config)) {
            fast.ifPresent(FastDatapathOverlay::withdraw);
        }
    }
}
