package weave.tools.membership.join;

import java.io.IOException;
import java.io.InputStream;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import weave.gossip.membership.JoinToken;
import weave.gossip.membership.MembershipException;
import weave.gossip.text.PlainText;

/** Finds a token in pasted text, and hides tokens in messages. */
public final class TokenText {
    private static final int LENGTH_MAX = 1 << 16;

    /** A wrapped token's later lines lack the prefix, so long words after it count too. */
    private static final Pattern TOKEN =
            Pattern.compile("(?i)" + JoinToken.PREFIX + "[\\w-]{20,}+(?:\\s+[\\w-]{20,}+)*+");

    /** Longer than a DNS label; the secret begins after 53 characters. */
    private static final Pattern WHOLE = Pattern.compile(JoinToken.PREFIX + "[\\w-]{57}");

    /** White space, the shell's continuation, quotes of any kind, and the marks of quoted mail. */
    private static final Pattern DECORATION =
            Pattern.compile("[\\h\\v\\p{Cf}\\\\'\"`>\\p{Pi}\\p{Pf}]");

    private static final Pattern WORD = Pattern.compile("[\\w-]*");

    private TokenText() {}

    /** Accepts the token alone or the line {@code weave join <token>}, also quoted or wrapped. */
    public static JoinToken parse(String text) throws JoinException {
        int start = text.indexOf(JoinToken.PREFIX);
        StringBuilder token = new StringBuilder();
        MembershipException failure = null;
        // The checksum shows where the token ends, and other text begins.
        for (String part : DECORATION.split(text.substring(Math.max(0, start)), -1)) {
            Matcher word = WORD.matcher(part);
            try {
                return JoinToken.parse(
                        token.append(word.lookingAt() ? word.group() : "").toString());
            } catch (MembershipException e) {
                failure = failure == null ? e : failure;
            }
            if (start < 0) {
                break;
            }
        }
        throw new JoinException(
                failure.getMessage()
                        + (start < 0 ? "; `weave invite` on a member prints one" : ""));
    }

    /** Reads up to the end of the stream. */
    public static JoinToken read(InputStream in) throws IOException, JoinException {
        try {
            return parse(PlainText.ofFile(in.readNBytes(LENGTH_MAX)));
        } catch (IllegalArgumentException _) {
            return parse("");
        }
    }

    /** Whether a text has a whole token, or most of one. A host may be named like the prefix. */
    public static boolean isIn(String text) {
        return text.contains(JoinToken.PREFIX) && WHOLE.matcher(text).find();
    }

    /** Replaces everything that looks like a token, or like the start of one. */
    public static String hide(String text) {
        return TOKEN.matcher(text).replaceAll(JoinToken.PREFIX + "[hidden]");
    }
}
