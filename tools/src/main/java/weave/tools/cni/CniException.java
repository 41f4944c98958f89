package weave.tools.cni;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;

/** A plugin's call has failed. The message is one line, which the runtime shows to the user. */
final class CniException extends RuntimeException {
    static final int INCOMPATIBLE_VERSION = 1;
    static final int BAD_ENVIRONMENT = 4;
    static final int IO_FAILURE = 5;
    static final int UNREADABLE = 6;
    static final int BAD_CONFIGURATION = 7;
    static final int TRY_AGAIN_LATER = 11;
    static final int NOT_AVAILABLE = 50;

    /** The specification leaves the codes from 100 on to the plugin. */
    static final int TAKEN = 100;

    static final int MISSING = 101;
    static final int NOT_PERMITTED = 102;
    static final int INTERNAL = 999;

    private static final long serialVersionUID = 1L;

    private final int code;

    CniException(int code, String message) {
        this(code, message, null);
    }

    CniException(int code, String message, Throwable cause) {
        super(message, cause);
        this.code = code;
    }

    /** The error object in netavark's format, which has no codes. */
    String netavarkJson() {
        return JsonNodeFactory.instance.objectNode().put("error", getMessage()).toString();
    }

    /** The error object that the CNI plugin prints. */
    String json() {
        return JsonNodeFactory.instance
                .objectNode()
                .put("cniVersion", SpecVersion.V1_0_0.text())
                .put("code", code)
                .put("msg", getMessage())
                .toString();
    }
}
