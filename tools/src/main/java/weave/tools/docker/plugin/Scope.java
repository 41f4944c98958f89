package weave.tools.docker.plugin;

import java.util.Locale;

/** Who makes the networks of a driver. */
public enum Scope {
    /** Each host for itself. */
    LOCAL,

    /** The managers of a swarm, for all of its hosts. */
    GLOBAL;

    String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
