package weave.tools.docker.plugin;

import java.util.Locale;

/** Where a driver's networks are created. */
enum Scope {
    /** On each host separately. */
    LOCAL,

    /** On a swarm's managers, for all of its nodes. */
    GLOBAL;

    String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
