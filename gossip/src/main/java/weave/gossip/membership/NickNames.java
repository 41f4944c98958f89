package weave.gossip.membership;

/** Makes a host's own choice of nickname fit for a certificate, a table and a log line. */
public final class NickNames {
    private static final int LENGTH_MAX = 64;

    private NickNames() {}

    public static String clean(String nickName) {
        StringBuilder clean = new StringBuilder();
        nickName.codePoints()
                .limit(LENGTH_MAX)
                .forEach(point -> clean.appendCodePoint(isVisible(point) ? point : '_'));
        return clean.toString();
    }

    private static boolean isVisible(int point) {
        int type = Character.getType(point);
        return type != Character.CONTROL
                && type != Character.FORMAT
                && type != Character.SURROGATE
                && !Character.isSpaceChar(point);
    }
}
