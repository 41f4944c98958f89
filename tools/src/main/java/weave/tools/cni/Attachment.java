package weave.tools.cni;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import weave.gossip.hash.Sha256;
import weave.tools.host.OwnLinks;

/**
 * Identifies one interface of one container. Its ident in the address pool and the name of its port
 * are derived from this, so both can be found again after a restart of the daemon or the runtime.
 *
 * @param hasPort whether we create the interface; {@code weave-ipam} only allocates its addresses
 * @param port the name of the host's end of the veth pair
 */
record Attachment(String containerId, String interfaceName, boolean hasPort, String port) {
    private static final String WITH_PORT = "cni";
    private static final String ADDRESSES_ONLY = "cni-ipam";
    private static final Pattern IDENT =
            Pattern.compile("(" + WITH_PORT + "|" + ADDRESSES_ONLY + "):([^:\\s]+):([^:\\s]+)");

    /** The characters that an interface name has left after the prefix. */
    private static final int PORT_ID_LENGTH = 8;

    /** The bit in which the MACs of the two ends of a veth pair differ. */
    private static final long PEER_MAC_BIT = 1L << 42;

    private static final Pattern CONTAINER_ID = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9_.-]*");
    private static final Pattern INTERFACE_NAME = Pattern.compile("[^/:\\s\\p{Cntrl}]{1,15}");

    /** Takes values that {@link #containerId(String, String)} and its sibling have validated. */
    Attachment(String containerId, String interfaceName, boolean hasPort) {
        this(containerId, interfaceName, hasPort, port(ident(containerId, interfaceName, hasPort)));
    }

    /**
     * Validates a container id.
     *
     * @param parameter its name in the request, for the error message
     * @throws CniException if the CNI specification does not allow it
     */
    static String containerId(String parameter, String id) {
        if (!CONTAINER_ID.matcher(id).matches()) {
            throw invalid(parameter, id, "a letter or digit, then letters, digits, _, . and -");
        }
        return id;
    }

    /** The same for the name of an interface. */
    static String interfaceName(String parameter, String name) {
        if (!INTERFACE_NAME.matcher(name).matches() || name.equals(".") || name.equals("..")) {
            throw invalid(parameter, name, "1 to 15 characters without /, : and blanks");
        }
        return name;
    }

    private static CniException invalid(String parameter, String value, String wanted) {
        return new CniException(
                CniException.BAD_ENVIRONMENT, parameter + " is \"" + value + "\": want " + wanted);
    }

    /** Parses an ident of the address pool; empty if it is not an attachment's. */
    static Optional<Attachment> ofIdent(String ident) {
        Matcher parts = IDENT.matcher(ident);
        return parts.matches() ? Optional.of(of(parts)) : Optional.empty();
    }

    /** Replaces each attachment's ident in a text. */
    static String replaceIdents(String text, Function<Attachment, String> names) {
        return IDENT.matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(names.apply(of(found))));
    }

    private static Attachment of(MatchResult ident) {
        return new Attachment(ident.group(2), ident.group(3), ident.group(1).equals(WITH_PORT));
    }

    /**
     * The MAC of one end of the veth pair, given the other's. A restarted daemon thus knows a
     * container's MAC without entering its namespace.
     */
    static long peerMac(long mac) {
        return mac ^ PEER_MAC_BIT;
    }

    /** The key of its addresses in the pool, and its id in the workload registry. */
    String ident() {
        return ident(containerId, interfaceName, hasPort);
    }

    private static String ident(String containerId, String interfaceName, boolean hasPort) {
        return (hasPort ? WITH_PORT : ADDRESSES_ONLY) + ":" + containerId + ":" + interfaceName;
    }

    private static String port(String ident) {
        byte[] hash = Sha256.of(ident.getBytes(StandardCharsets.UTF_8));
        String digits = Long.toUnsignedString(ByteBuffer.wrap(hash).getLong(), Character.MAX_RADIX);
        String padded = "0".repeat(PORT_ID_LENGTH) + digits;
        return OwnLinks.CNI_PORT_PREFIX + padded.substring(padded.length() - PORT_ID_LENGTH);
    }
}
