package weave.gossip.membership;

import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import weave.gossip.text.PlainText;

/** What a host needs to join: where the issuer is, how to recognise it, and a secret. */
public final class JoinToken {
    /** The start of a token's text, by which logs and reports can recognise and hide one. */
    public static final String PREFIX = "weave1-";

    public static final int ADDRESSES_MAX = 16;

    static final int SECRET_LENGTH = 16;

    private static final int TEXT_MAX = 8192;
    private static final int CHECKSUM_LENGTH = 4;
    private static final Pattern ADDRESS = Pattern.compile("[\\w.:\\[\\]-]{1,261}");

    private final Digest network;
    private final long id;
    private final byte[] secret;
    private final List<String> addresses;

    JoinToken(Digest network, long id, byte[] secret, List<String> addresses) {
        this.network = network;
        this.id = id;
        this.secret = secret;
        this.addresses = List.copyOf(addresses);
    }

    /**
     * Reads a result of {@link #reveal}. White space within it, as from a wrapped line, is ignored.
     *
     * @throws MembershipException with a message that repeats nothing of the text
     */
    public static JoinToken parse(String text) throws MembershipException {
        String value = text.length() > TEXT_MAX ? "" : PlainText.value(text).replaceAll("\\s", "");
        if (!value.startsWith(PREFIX)) {
            throw new MembershipException("this is not a token: one begins with " + PREFIX);
        }
        FieldReader in = new FieldReader(checked(value.substring(PREFIX.length())));
        Digest network = Digest.read(in);
        long id = in.i64();
        byte[] secret = in.bytes(SECRET_LENGTH);
        List<String> addresses = new ArrayList<>();
        while (in.hasMore()) {
            addresses.add(in.text());
        }
        requireUsable(addresses);
        return new JoinToken(network, id, secret, addresses);
    }

    /** The token's text, which is a secret. */
    public String reveal() {
        FieldWriter out = new FieldWriter().bytes(network.bytes()).i64(id).bytes(secret);
        addresses.forEach(out::text);
        out.bytes(checksum(out.toBytes()));
        return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(out.toBytes());
    }

    public Digest network() {
        return network;
    }

    public long id() {
        return id;
    }

    /** Those of the issuer, as {@code host[:port]}. */
    public List<String> addresses() {
        return addresses;
    }

    /** Shows that the sender of a message has the token, without revealing it. */
    public byte[] prove(byte[] message) {
        return proof(secret, message);
    }

    /** Whether the other end of a key exchange has the token's secret, as only its issuer has. */
    public boolean isIssuer(byte[] transcript, byte[] proof) {
        return MessageDigest.isEqual(issuerProof(secret, transcript), proof);
    }

    /** Takes the password's place in the handshake of a host that joins. */
    public static byte[] joinKey(Digest network) {
        return Hmac.of(network.bytes(), "weaved join key", new byte[0]);
    }

    static byte[] proof(byte[] secret, byte[] message) {
        return Hmac.of(secret, "weaved token proof", message);
    }

    static byte[] issuerProof(byte[] secret, byte[] transcript) {
        return Hmac.of(secret, "weaved issuer proof", transcript);
    }

    static void requireUsable(List<String> addresses) throws MembershipException {
        if (addresses.isEmpty() || addresses.size() > ADDRESSES_MAX) {
            throw new MembershipException("a token needs 1 to " + ADDRESSES_MAX + " addresses");
        }
        if (!addresses.stream().allMatch(ADDRESS.asMatchPredicate())) {
            throw new MembershipException("a token's addresses must have the form host[:port]");
        }
    }

    private static byte[] checked(String base64) throws MembershipException {
        byte[] bytes;
        try {
            bytes = Base64.getUrlDecoder().decode(base64);
        } catch (IllegalArgumentException _) {
            bytes = new byte[0];
        }
        byte[] content = Arrays.copyOf(bytes, Math.max(0, bytes.length - CHECKSUM_LENGTH));
        byte[] found = Arrays.copyOfRange(bytes, content.length, bytes.length);
        if (!Arrays.equals(found, checksum(content))) {
            throw new MembershipException("the token is incomplete or mistyped; copy it again");
        }
        return content;
    }

    private static byte[] checksum(byte[] content) {
        return Arrays.copyOf(Digest.of(content).bytes(), CHECKSUM_LENGTH);
    }

    /** Leaves the secret out, so that it never reaches a log. */
    @Override
    public String toString() {
        return "token " + HexFormat.of().toHexDigits(id);
    }
}
