package weave.bench.scenario;

import weave.bench.lab.BenchException;
import weave.core.overlay.FrameOpener;
import weave.core.overlay.FrameSealer;
import weave.core.overlay.SharedSealer;
import weave.core.peer.PeerName;
import weave.gossip.crypto.AegisFrameCiphers;
import weave.gossip.crypto.AesGcmFrameCiphers;
import weave.gossip.crypto.SecretBoxFrameCiphers;
import weave.gossip.crypto.SecretBoxes;

/** How the datagrams are encrypted. */
enum Sealing {
    /** The datagrams are not encrypted. */
    CLEAR,
    /** XSalsa20-Poly1305, with the fastest implementation on this host. */
    SECRET_BOX,
    /** XSalsa20-Poly1305, implemented in Java only. */
    SECRET_BOX_JAVA,
    /** AES-256-GCM, with the fastest implementation on this host. */
    AES_GCM,
    /** AES-256-GCM, implemented by the JDK. */
    AES_GCM_JAVA,
    /** AEGIS-128L, by libsodium. */
    AEGIS;

    private static final byte[] KEY = "thirty-two bytes to measure with".getBytes();
    private static final PeerName SELF = new PeerName(Names.SELF);
    private static final PeerName NEIGHBOUR = new PeerName(Names.NEIGHBOUR);

    /** Makes the sealer; {@code null} for {@link #CLEAR}. */
    FrameSealer sealer() {
        return switch (this) {
            case CLEAR -> null;
            case SECRET_BOX -> SecretBoxes.suited().sealer(KEY, true, 1);
            case SECRET_BOX_JAVA -> new SecretBoxFrameCiphers().sealer(KEY, true, 1);
            case AES_GCM -> AesGcmFrameCiphers.suited().sealer(KEY, SELF, NEIGHBOUR, 1);
            case AES_GCM_JAVA -> AesGcmFrameCiphers.ofJdk().sealer(KEY, SELF, NEIGHBOUR, 1);
            case AEGIS -> aegis().sealer(KEY, SELF, NEIGHBOUR, 1);
        };
    }

    /** Makes a sealer like that of {@link #AES_GCM}, for several threads. */
    static SharedSealer sharedSealer(int threads) {
        return AesGcmFrameCiphers.suited().sealer(KEY, SELF, NEIGHBOUR, threads);
    }

    /** Makes an opener for what {@link #sealer} has sealed; {@code null} for {@link #CLEAR}. */
    FrameOpener opener() {
        return switch (this) {
            case CLEAR -> null;
            case SECRET_BOX -> SecretBoxes.suited().opener(KEY, true, 1);
            case SECRET_BOX_JAVA -> new SecretBoxFrameCiphers().opener(KEY, true, 1);
            case AES_GCM -> AesGcmFrameCiphers.suited().opener(KEY, SELF, NEIGHBOUR, 1);
            case AES_GCM_JAVA -> AesGcmFrameCiphers.ofJdk().opener(KEY, SELF, NEIGHBOUR, 1);
            case AEGIS -> aegis().opener(KEY, SELF, NEIGHBOUR, 1);
        };
    }

    /** The cipher of {@link #AEGIS}; throws {@link BenchException} if this host lacks it. */
    static AegisFrameCiphers aegis() {
        return AegisFrameCiphers.ifAvailable()
                .orElseThrow(() ->
                        new BenchException(
                                "cannot measure AEGIS-128L: "
                                        + AegisFrameCiphers.whyUnavailable().orElseThrow()));
    }
}
