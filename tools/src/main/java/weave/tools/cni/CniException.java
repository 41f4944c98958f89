package weave.tools.cni;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;

/** A call is refused; the message is one line for the events of a pod. */
final class CniException extends RuntimeException {
    static final int INCOMPATIBLE_VERSION = 1;
    static final int BAD_ENVIRONMENT = 4;
    static final int IO_FAILURE = 5;
    static final int UNREADABLE = 6;
    static final int BAD_CONFIGURATION = 7;
    static final int TRY_AGAIN_LATER = 11;
    static final int NOT_AVAILABLE = 50;

    /** From here on codes are the plugin's own. */
    static final int TAKEN = 100;

    static final int MISSING = 101;
    static final int NOT_PERMITTED = 102;
    static final int INTERNAL = 999;

    private static final long serialVersionUID = 1L;

    private final int code;

    CniException(int code, String message) {
        super(message);
        this.code = code;
    }

    CniException(int code, String message, Throwable cause) {
        super(message, cause);
        this.code = code;
    }

    int code() {
        return code;
    }

    /** As runtimes read it. */
    String json() {
        return JsonNodeFactory.instance
                .objectNode()
                .put("cniVersion", SpecVersion.V1_0_0.text())
                .put("code", code)
                .put("msg", getMessage())
                .toString();
    }
}
