package weave.tools.host.firewall;

/** What of the packet filter a fast way of frames depends on; what {@link FilterWatch} looks at. */
interface WatchedFilters {
    /** How {@link #reason} begins if it could not be found out; it is asked for again soon. */
    String UNREADABLE = "cannot read the filter rules: ";

    /** Reads the rules. */
    FilterVerdict verdict();

    /** Reads the rules and returns {@link FilterVerdict#reason}. */
    default String reason() {
        return verdict().reason();
    }

    /**
     * Stays the same as long as {@link #verdict} does, but for what {@link #hasUnmarked} tells.
     *
     * @param rules {@link RulesMark#now}
     */
    long mark(long rules);

    /** Whether there are rules of a kind of which no mark tells that somebody changes them. */
    boolean hasUnmarked();
}
