package weave.tools.datapath;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import weave.core.fastdp.EspKernel;
import weave.gossip.crypto.AegisFrameCiphers;
import weave.gossip.crypto.AesGcmFrameCiphers;
import weave.gossip.crypto.NegotiatedFrameCiphers;
import weave.gossip.crypto.SecretBoxes;
import weave.kernel.vxlan.VxlanDatapath;
import weave.kernel.xfrm.XfrmTunnels;
import weave.linux.LinuxException;
import weave.tools.daemon.config.CipherChoice;
import weave.tools.host.firewall.EspFirewall;
import weave.tools.host.firewall.FirewallException;
import weave.tools.host.monitor.HostState;

/** What of the kernel encrypts the fast datapath's frames. */
public final class NodeEncryption {
    private static final Logger LOG = System.getLogger("weaved");

    private NodeEncryption() {}

    /** What encrypts the frames that go by sleeve. */
    public static NegotiatedFrameCiphers ciphers(DatapathConfig config) {
        SecretBoxes secretBoxes = SecretBoxes.suited();
        NegotiatedFrameCiphers ciphers =
                config.node().frameCipher() == CipherChoice.SECRET_BOX
                        ? NegotiatedFrameCiphers.secretBoxesOnly(secretBoxes)
                        : new NegotiatedFrameCiphers(secretBoxes, AesGcmFrameCiphers.suited());
        String note = "";
        if (config.node().frameCipher() == CipherChoice.AUTO) {
            ciphers = AegisFrameCiphers.ifAvailable().map(ciphers::with).orElse(ciphers);
            note =
                    AegisFrameCiphers.whyUnavailable()
                            .map(why -> "; no " + AegisFrameCiphers.NAME + ": " + why)
                            .orElse("");
        }
        LOG.log(Level.INFO, "Encryption: " + ciphers.description() + note);
        return ciphers;
    }

    /**
     * What a predecessor's kernel datapath carries goes on meanwhile, but not in clear if there is
     * a password now, nor without what encrypts it if there is none any more.
     *
     * @throws weave.tools.support.HostException if the kernel refuses
     */
    static void keepOrRemoveDatapath(DatapathConfig config) {
        boolean wasEncrypted = XfrmTunnels.isLeft(XfrmTunnels.requestId(config.bridge()));
        boolean isEncrypted = config.node().isEncrypted();
        if (wasEncrypted != isEncrypted && !(isEncrypted && hadOnlyTrustedPeers(config))) {
            NodeDatapath.silence(config);
        }
    }

    /** A daemon with a password leaves no ESP state if all its peers were in trusted subnets. */
    private static boolean hadOnlyTrustedPeers(DatapathConfig config) {
        try {
            return VxlanDatapath.hadPassword(config.bridge());
        } catch (LinuxException _) {
            return false;
        }
    }

    /**
     * Looks whether this kernel can do it; if not, encrypted connections go by sleeve, and say why.
     */
    public static EspKernel open(DatapathConfig config, EspFirewall rules) {
        int requestId = XfrmTunnels.requestId(config.bridge());
        EspKernel esp = XfrmTunnels.open(rules, requestId);
        if (esp.trouble().isEmpty()) {
            LOG.log(Level.INFO, "Encryption of fastdp: ESP, AES-256-GCM");
        } else {
            LOG.log(
                    Level.WARNING,
                    "Encryption of fastdp: "
                            + esp.trouble()
                            + "; encrypted connections use sleeve");
        }
        return esp;
    }

    /** What a predecessor with a password has left would encrypt what nobody decrypts. */
    public static void clear(DatapathConfig config) {
        remove(config.bridge())
                .forEach(line ->
                        LOG.log(
                                Level.WARNING,
                                "cannot remove the previous run's IPsec state: " + line));
    }

    /**
     * Removes all that a daemon has left of it.
     *
     * @return what is left, a line each
     */
    public static List<String> remove(String bridge) {
        List<String> left = new ArrayList<>();
        try {
            XfrmTunnels.remove(XfrmTunnels.requestId(bridge));
        } catch (LinuxException refused) {
            left.add("encryption: " + refused.getMessage());
        }
        try {
            left.addAll(new EspFirewall(HostState.KERNEL, bridge).remove());
        } catch (FirewallException | LinuxException refused) {
            left.add("iptables: " + refused.getMessage());
        }
        return left;
    }
}
