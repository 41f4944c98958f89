package weave.tools.support.http;

import java.util.Locale;

/**
 * What a route takes behind the head of a request.
 *
 * @param isForm whether it holds parameters; any bytes otherwise
 * @param lengthMax in bytes; each client can make us keep that much
 */
public record Body(boolean isForm, int lengthMax) {
    private static final String FORM_TYPE = "application/x-www-form-urlencoded";

    /** A thousand peers of 60 characters each. */
    private static final int FORM_LENGTH_MAX = 65_536;

    /** The parameters of a form, read together with those of the query. */
    public static final Body FORM = new Body(true, FORM_LENGTH_MAX);

    /** What comes with a request that is refused anyway. */
    static final Body UNREAD = bytes(FORM_LENGTH_MAX);

    /** Whatever it is, for {@link Request#body} or {@link Request#json}. */
    public static Body bytes(int lengthMax) {
        return new Body(false, lengthMax);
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
        if (isForm && !type.isEmpty() && !type.startsWith(FORM_TYPE)) {
            throw new RefusalException(
                    Response.UNSUPPORTED_MEDIA_TYPE,
                    "the body is " + named + ": want " + FORM_TYPE);
        }
    }
}
