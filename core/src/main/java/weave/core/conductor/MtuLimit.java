package weave.core.conductor;

import java.util.Locale;
import java.util.Map;
import weave.core.overlay.OverlayStatus;

/** What sets the longest container packet towards a neighbour. */
public enum MtuLimit {
    /** This host's MTU: nothing needs to be enforced. */
    HOST,
    /** The neighbour's MTU. */
    PEER,
    /** The underlay between the two. */
    PATH;

    /** The key of its lower-case name in the details of an {@link OverlayStatus}. */
    public static final String DETAIL = "limit";

    /**
     * @param neighbour the neighbour's MTU; 0 if it is unknown
     */
    static MtuLimit of(int limit, int own, int neighbour) {
        if (limit >= own) {
            return HOST;
        }
        return limit == neighbour ? PEER : PATH;
    }

    void addTo(Map<String, String> details) {
        details.put(DETAIL, toString());
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
