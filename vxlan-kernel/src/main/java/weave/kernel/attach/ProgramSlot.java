package weave.kernel.attach;

import weave.kernel.tc.Hook;

/**
 * The place of one program on a link. A successor finds the program there and replaces it.
 *
 * @param programName identifies it at TCX
 * @param filterName identifies it as a tc filter, together with the priority and the handle
 * @param priority of that filter, unless another program's filter makes it move; below 32,768
 * @param handle of that filter, likewise; below 65,536
 */
public record ProgramSlot(
        Role role, Hook hook, String programName, String filterName, int priority, int handle) {
    /** The prefix of the endpoint programs' names. */
    public static final String ENDPOINT_PREFIX = "weave_policy";

    /** The name of the endpoint programs' filters. */
    public static final String ENDPOINT_FILTER = "weave policy";

    /** Decides how a program is attached, and what may run before it. In the order of a hook. */
    public enum Role {
        /** Runs before all other programs. At TCX, or a filter before Linux 6.6. */
        ENDPOINT,

        /**
         * Redirects or drops every frame of one of the daemon's own devices, and runs right after
         * the endpoint programs. It is a filter, by whose name every release recognises the device,
         * and also at TCX while another program would precede it.
         */
        DEVICE,

        /**
         * The same, but it passes some frames on. It must not run twice, so TCX replaces the
         * filter.
         */
        TAP,

        /**
         * Only saves time, on a link whose other programs must see the frames first. At TCX, or a
         * filter before Linux 6.6.
         */
        ACCELERATOR;

        boolean prefersFilter() {
            return this == DEVICE || this == TAP;
        }
    }

    boolean isIngress() {
        return hook == Hook.INGRESS;
    }

    /** Whether a program in this slot replaces one in the other. */
    boolean sharesPlace(ProgramSlot other, boolean hasTcx) {
        return hasTcx
                ? programName.equals(other.programName)
                : filterName.equals(other.filterName)
                        && priority == other.priority
                        && handle == other.handle;
    }
}
