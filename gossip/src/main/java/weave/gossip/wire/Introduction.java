package weave.gossip.wire;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import weave.gossip.crypto.KeyPair;
import weave.gossip.handshake.Authenticator;

/**
 * The introduction at the beginning of a connection, seen from one side. Give the bytes of {@link
 * #start()} to the wire, then every arriving chunk to {@link #receive}, and send what it answers,
 * until {@link #result()} is no longer pending. These answers must be sent even if the result is a
 * failure.
 *
 * <pre>
 *            both versions        version 2                    version 1
 *   HEADER   "weave" min max
 *   FLAG                          00, or 01 and a public key
 *   FEATURES                      features, framed             features, perhaps with the key
 * </pre>
 *
 * <p>With a password in version 2 the acceptor speaks last: it seals nothing until the dialler's
 * features have opened, so a caller gets nothing to test guesses against.
 */
public final class Introduction {
    private static final byte[] MAGIC = "weave".getBytes(StandardCharsets.US_ASCII);
    private static final int HEADER_LENGTH = MAGIC.length + 2;
    private static final int FLAG_PLAIN = 0;
    private static final int FLAG_ENCRYPTED = 1;

    private static final String PUBLIC_KEY = "PublicKey";

    /** About the length of sealed features. */
    private static final int DECOY_LENGTH = 256;

    private final IntroductionTerms terms;
    private final KeyExchangeOptions options;
    private final Authenticator authenticator;
    private final ByteQueue received = new ByteQueue();
    private final ByteArrayOutputStream answer = new ByteArrayOutputStream();

    private State state = State.HEADER;
    private IntroductionResult result = new IntroductionResult.Pending();

    private int version;
    private KeyExchange keys;
    private boolean flagSent;
    private boolean remoteUnencrypted;
    private MessageEncoder encoder;
    private MessageDecoder decoder;

    /** Names what has to arrive next. */
    private enum State {
        HEADER,
        FLAG,
        /** The dialler's sealed features, which show an acceptor the password. */
        PASSWORD,
        FEATURES,
        ENDED
    }

    /** An introduction with one password at most, and without ML-KEM. */
    public Introduction(IntroductionTerms terms) {
        this(terms, KeyExchangeOptions.NONE);
    }

    public Introduction(IntroductionTerms terms, KeyExchangeOptions options) {
        this(terms, options, Authenticator.NONE);
    }

    /** For this module only. */
    @SuppressWarnings("exports")
    public Introduction(
            IntroductionTerms terms, KeyExchangeOptions options, Authenticator authenticator) {
        this.terms = terms;
        this.options = options;
        this.authenticator = authenticator;
    }

    /** The first bytes to send; both sides begin at once. */
    public byte[] start() {
        byte[] header = Arrays.copyOf(MAGIC, HEADER_LENGTH);
        header[MAGIC.length] = (byte) terms.versionMin();
        header[MAGIC.length + 1] = (byte) terms.versionMax();
        return header;
    }

    /**
     * Takes all of {@code chunk} and continues the introduction as far as possible. Bytes behind it
     * go to the decoder of {@link IntroductionResult.Done}. Not to be called again after the result
     * is known.
     *
     * @return the bytes to send now; may be empty
     */
    public byte[] receive(ByteBuffer chunk) {
        received.add(chunk);
        try {
            boolean further = true;
            while (further) {
                further =
                        switch (state) {
                            case HEADER -> onHeader();
                            case FLAG -> onFlag();
                            case PASSWORD -> onPassword();
                            case FEATURES -> onFeatures();
                            case ENDED -> false;
                        };
            }
        } catch (WireException e) {
            fail(new IntroductionResult.Failed(e.getMessage(), e.isPasswordMismatch()));
        }
        byte[] bytes = answer.toByteArray();
        answer.reset();
        return bytes;
    }

    /** The neighbour has closed its side: an introduction that is still pending fails. */
    public void endOfStream() {
        switch (state) {
            case HEADER ->
                    fail(
                            received.length() == 0
                                    ? "failed to receive remote protocol header: EOF"
                                    : "received incomplete remote protocol header ("
                                            + received.length()
                                            + " octets instead of "
                                            + HEADER_LENGTH
                                            + ")");
            case FLAG, PASSWORD, FEATURES -> fail("unexpected EOF");
            case ENDED -> {}
        }
    }

    /** Whether the neighbour's header has been accepted, which has a deadline of its own. */
    public boolean pastHeader() {
        return version != 0;
    }

    /**
     * Whether the neighbour has our half of what shows if the passwords are the same, and has not
     * said yet that they are.
     */
    public boolean comparesPasswords() {
        return state == State.FLAG
                || state == State.PASSWORD
                || state == State.FEATURES && keys != null;
    }

    /** Whether the neighbour has announced that it has no password. */
    public boolean isRemoteUnencrypted() {
        return remoteUnencrypted;
    }

    /**
     * The password of an encrypted connection: 0 for that of the terms, from 1 on those of the
     * options.
     */
    public int passwordIndex() {
        return keys.passwordIndex();
    }

    /**
     * The key of the features if it is not the session key, because ML-KEM went into that. The
     * caller wipes it.
     */
    public Optional<byte[]> featuresKey() {
        return keys != null && keys.isHybrid()
                ? Optional.of(keys.classicalKey())
                : Optional.empty();
    }

    public IntroductionResult result() {
        return result;
    }

    private boolean onHeader() throws WireException {
        if (received.length() < HEADER_LENGTH) {
            return false;
        }
        byte[] header = received.take(HEADER_LENGTH);
        if (!Arrays.equals(header, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
            String bytes = HexFormat.ofDelimiter(" ").formatHex(header, 0, MAGIC.length);
            throw new WireException("remote protocol header not recognised: " + bytes);
        }
        version = agreedVersion(header[MAGIC.length] & 0xFF, header[MAGIC.length + 1] & 0xFF);
        if (terms.password() != null) {
            keys = new KeyExchange(terms, options);
        }
        Framing framing = version == 1 ? new FramingV1() : new FramingV2();
        encoder = new MessageEncoder(framing);
        decoder = new MessageDecoder(framing, received);
        if (version == 1) {
            send(encoder.encodeFeatures(featuresOfVersion1()));
            state = State.FEATURES;
        } else {
            if (!followsRemoteFlag()) {
                sendFlag();
            }
            state = State.FLAG;
        }
        return true;
    }

    private int agreedVersion(int remoteMin, int remoteMax) throws WireException {
        int highest = Math.min(terms.versionMax(), remoteMax);
        int lowest = Math.max(terms.versionMin(), remoteMin);
        if (lowest > highest) {
            throw new WireException(
                    "remote version range [%d,%d] is incompatible with ours [%d,%d]"
                            .formatted(
                                    remoteMin, remoteMax, terms.versionMin(), terms.versionMax()));
        }
        return highest;
    }

    /** Only an acceptor can wait for the other's flag: every dialler sends its own at once. */
    private boolean followsRemoteFlag() {
        return !terms.dialler() && options.followsUnencrypted();
    }

    private void sendFlag() {
        flagSent = true;
        if (keys == null) {
            answer.write(FLAG_PLAIN);
        } else {
            answer.write(FLAG_ENCRYPTED);
            send(keys.publicKey());
        }
    }

    private boolean onFlag() throws WireException {
        if (received.length() == 0) {
            return false;
        }
        int flag = received.at(0);
        if (flag != FLAG_PLAIN && flag != FLAG_ENCRYPTED) {
            throw new WireException("Bad encryption flag " + flag);
        }
        if (!flagSent) {
            keys = flag == FLAG_ENCRYPTED ? keys : null;
            sendFlag();
        }
        requireSameOpinion(flag == FLAG_ENCRYPTED);
        if (received.length() < (keys == null ? 1 : 1 + KeyPair.KEY_LENGTH)) {
            return false;
        }
        received.take(1);
        state = State.FEATURES;
        if (keys == null) {
            sendFeatures(terms.features(), Map.of());
            return true;
        }
        keys.agree(received.take(KeyPair.KEY_LENGTH));
        if (terms.dialler()) {
            keys.useFirstPassword();
            encryptWith(keys.classicalKey());
            Map<String, String> offer = new LinkedHashMap<>(keys.offer());
            keys.offerTranscript().map(authenticator::offer).ifPresent(offer::putAll);
            sendFeatures(terms.features(), offer);
        } else {
            state = State.PASSWORD;
        }
        return true;
    }

    private boolean onPassword() throws WireException {
        byte[] sealed = FramingV2.peek(received);
        if (sealed == null) {
            return false;
        }
        if (!keys.findPassword(sealed)) {
            // The dialler fails to open this, and so reports a wrong password.
            send(new FramingV2().frame(keys.decoy(DECOY_LENGTH)));
            throw WireException.passwordMismatch(MessageCipher.CANNOT_DECRYPT);
        }
        encryptWith(keys.classicalKey());
        state = State.FEATURES;
        return true;
    }

    private boolean onFeatures() throws WireException {
        Map<String, String> values = decoder.nextFeatures();
        if (values == null) {
            return false;
        }
        Features remote = Features.parse(version == 1 ? endVersion1(values) : endVersion2(values));
        byte[] sessionKey = keys == null ? null : keys.sessionKey();
        result = new IntroductionResult.Done(version, remote, sessionKey, encoder, decoder);
        state = State.ENDED;
        return false;
    }

    /** Returns the neighbour's features without those of the key exchange. */
    private Map<String, String> endVersion1(Map<String, String> values) throws WireException {
        String publicKey = values.get(PUBLIC_KEY);
        requireSameOpinion(publicKey != null);
        if (publicKey != null) {
            keys.agree(parsePublicKey(publicKey));
            keys.useFirstPassword();
            encryptWith(keys.classicalKey());
        }
        return Features.cutToVersion1(values);
    }

    private Map<String, String> endVersion2(Map<String, String> values) throws WireException {
        if (keys == null) {
            return values;
        }
        if (terms.dialler()) {
            keys.finish(values);
            authenticator.examine(values, keys.passwordIndex(), keys.transcript());
        } else {
            Map<String, String> response = keys.respond(values);
            authenticator.examine(values, keys.passwordIndex(), keys.transcript());
            sendFeatures(authenticator.answer(terms.features()), response);
        }
        if (keys.isHybrid()) {
            encryptWith(keys.sessionKey());
        }
        Map<String, String> rest = new TreeMap<>(values);
        rest.remove(KeyExchange.KEM_FEATURE);
        return rest;
    }

    private void sendFeatures(Map<String, String> own, Map<String, String> ofKeyExchange) {
        Map<String, String> values = new LinkedHashMap<>(own);
        values.putAll(ofKeyExchange);
        send(encoder.encodeFeatures(values));
    }

    private Map<String, String> featuresOfVersion1() {
        Map<String, String> values = new LinkedHashMap<>(Features.cutToVersion1(terms.features()));
        if (keys != null) {
            values.put(PUBLIC_KEY, HexFormat.of().formatHex(keys.publicKey()));
        }
        return values;
    }

    private static byte[] parsePublicKey(String hex) throws WireException {
        try {
            byte[] key = HexFormat.of().parseHex(hex);
            if (key.length == KeyPair.KEY_LENGTH) {
                return key;
            }
        } catch (IllegalArgumentException e) {
            throw new WireException("malformed public key", e);
        }
        throw new WireException("malformed public key");
    }

    private void requireSameOpinion(boolean remoteEncrypts) throws WireException {
        remoteUnencrypted = !remoteEncrypts;
        if (remoteEncrypts && keys == null) {
            throw WireException.passwordMismatch(
                    "no password specified, but peer requested an encrypted connection");
        }
        if (!remoteEncrypts && keys != null) {
            throw WireException.passwordMismatch(
                    "password specified, but peer requested an unencrypted connection");
        }
    }

    private void encryptWith(byte[] key) {
        encoder.encryptWith(key, terms.dialler());
        decoder.decryptWith(key, !terms.dialler());
    }

    private void send(byte[] bytes) {
        answer.writeBytes(bytes);
    }

    private void fail(String reason) {
        fail(new IntroductionResult.Failed(reason));
    }

    private void fail(IntroductionResult.Failed failure) {
        result = failure;
        state = State.ENDED;
    }
}
