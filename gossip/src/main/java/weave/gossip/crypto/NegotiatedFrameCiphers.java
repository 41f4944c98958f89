package weave.gossip.crypto;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import weave.core.overlay.FrameCipher;
import weave.core.overlay.FrameCipherFactory;
import weave.core.overlay.OverlayRequest;
import weave.core.peer.PeerName;

/**
 * Uses the first of AEGIS-128L, AES-256-GCM and XSalsa20-Poly1305 that both ends announce; the last
 * needs no announcement. That order is fixed, whatever the order of a neighbour's list, so both
 * ends choose alike. The features are encrypted with the session key, so an attacker on the path
 * cannot force a downgrade.
 */
public final class NegotiatedFrameCiphers implements FrameCipherFactory {
    /** The key of the feature: names of ciphers, best first, blanks between; others are ignored. */
    public static final String FEATURE = "WeavedCiphers";

    private static final String SECRET_BOX = "secretbox";

    private final SecretBoxes secretBoxes;

    /** {@code null} if AES-256-GCM is not to be used. */
    private final AesGcmFrameCiphers aesGcm;

    /** {@code null} if AEGIS-128L is not to be used. */
    private final AegisFrameCiphers aegis;

    /** Offers AES-256-GCM, but not AEGIS-128L. */
    public NegotiatedFrameCiphers(SecretBoxes secretBoxes, AesGcmFrameCiphers aesGcm) {
        this(secretBoxes, aesGcm, null);
    }

    private NegotiatedFrameCiphers(
            SecretBoxes secretBoxes, AesGcmFrameCiphers aesGcm, AegisFrameCiphers aegis) {
        this.secretBoxes = secretBoxes;
        this.aesGcm = aesGcm;
        this.aegis = aegis;
    }

    /** Returns a factory that also offers AEGIS-128L. */
    public NegotiatedFrameCiphers with(AegisFrameCiphers aegis) {
        return new NegotiatedFrameCiphers(secretBoxes, aesGcm, aegis);
    }

    /** Uses XSalsa20-Poly1305 with everybody: announces nothing and ignores announcements. */
    public static NegotiatedFrameCiphers secretBoxesOnly(SecretBoxes secretBoxes) {
        return new NegotiatedFrameCiphers(secretBoxes, null);
    }

    /**
     * For a mesh without a password: announces nothing, is never asked for a cipher, and loads no
     * library.
     */
    public static NegotiatedFrameCiphers unused() {
        return new NegotiatedFrameCiphers(null, null);
    }

    @Override
    public Map<String, String> features() {
        List<String> names = new ArrayList<>();
        if (aegis != null) {
            names.add(AegisFrameCiphers.NAME);
        }
        if (aesGcm != null) {
            names.add(AesGcmFrameCiphers.NAME);
        }
        return names.isEmpty() ? Map.of() : Map.of(FEATURE, String.join(" ", names));
    }

    @Override
    public FrameCipher create(PeerName self, OverlayRequest request, int threads) {
        return create(self, request, request.sessionKey(), threads);
    }

    @Override
    public Optional<Supplier<List<FrameCipher>>> prepareLanes(
            PeerName self, OverlayRequest request, int threads, int count) {
        LaneKeys keys = new LaneKeys(request.sessionKey());
        AtomicBoolean isUsed = new AtomicBoolean();
        return Optional.of(() -> {
            if (isUsed.getAndSet(true)) {
                throw new IllegalStateException("a second set of lanes would repeat nonces");
            }
            List<FrameCipher> ciphers = new ArrayList<>();
            for (int lane = 1; lane <= count; lane++) {
                byte[] key = keys.of(lane);
                ciphers.add(create(self, request, key, threads));
                Arrays.fill(key, (byte) 0);
            }
            keys.wipe();
            return ciphers;
        });
    }

    private FrameCipher create(PeerName self, OverlayRequest request, byte[] key, int threads) {
        boolean outbound = request.outbound();
        PeerName remote = request.remotePeer();
        List<String> announced = List.of(request.features().getOrDefault(FEATURE, "").split(" "));
        if (aegis != null && announced.contains(AegisFrameCiphers.NAME)) {
            return new FrameCipher(
                    AegisFrameCiphers.NAME,
                    aegis.sealer(key, self, remote, threads),
                    aegis.opener(key, remote, self, threads),
                    true);
        }
        return aesGcm != null && announced.contains(AesGcmFrameCiphers.NAME)
                ? new FrameCipher(
                        AesGcmFrameCiphers.NAME,
                        aesGcm.sealer(key, self, remote, threads),
                        aesGcm.opener(key, remote, self, threads),
                        true)
                : new FrameCipher(
                        SECRET_BOX,
                        secretBoxes.sealer(key, outbound, threads),
                        secretBoxes.opener(key, !outbound, threads),
                        false);
    }

    /**
     * Says for logs which cipher is used with which peers. Beside AEGIS-128L it does not name the
     * library of AES-256-GCM, which is not loaded before a neighbour needs it.
     */
    public String description() {
        String boxes = SECRET_BOX + " by " + secretBoxes.library();
        if (aegis != null) {
            String fallback =
                    aesGcm == null ? "" : " (" + AesGcmFrameCiphers.NAME + " if they lack it)";
            return "%s by %s with weaved peers%s, %s with others"
                    .formatted(AegisFrameCiphers.NAME, aegis.library(), fallback, boxes);
        }
        return aesGcm == null
                ? boxes + " with all peers"
                : "%s by %s with weaved peers, %s with others"
                        .formatted(AesGcmFrameCiphers.NAME, aesGcm.library(), boxes);
    }
}
