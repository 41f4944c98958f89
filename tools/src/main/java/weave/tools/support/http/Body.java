package weave.tools.support.http;

import java.util.Locale;

/**
 * What a route takes behind the head of a request.
 *
 * @param lengthMax in bytes; each client can make us keep that much
 */
public record Body(Kind kind, int lengthMax) {
    /** A thousand peers of 60 characters each. */
    private static final int FORM_LENGTH_MAX = 65_536;

    /** The parameters of a form, read together with those of the query. */
    public static final Body FORM = new Body(Kind.FORM, FORM_LENGTH_MAX);

    /** What comes with a request that is refused anyway. */
    static final Body UNREAD = new Body(Kind.BYTES, FORM_LENGTH_MAX);

    /** How it is written. */
    enum Kind {
        FORM("application/x-www-form-urlencoded"),
        BYTES("application/octet-stream");

        private final String type;

        Kind(String type) {
            this.type = type;
        }
    }

    /** Whatever it is, for {@link Request#body} or {@link Request#json}. */
    public static Body bytes(int lengthMax) {
        return new Body(Kind.BYTES, lengthMax);
    }

    /**
     * Refuses a body of another kind. One that names none is taken for what is wanted: Docker and
     * the simplest of scripts name none.
     *
     * @param named the content type, as the client has it; may be blank
     * @throws RefusalException if it is another one
     */
    void require(String named) {
        String type = named.strip().toLowerCase(Locale.ROOT);
        if (kind == Kind.FORM && !type.isEmpty() && !type.startsWith(kind.type)) {
            throw new RefusalException(
                    Response.UNSUPPORTED_MEDIA_TYPE,
                    "the body is " + named + ": want " + kind.type);
        }
    }
}
