package weave.tools.observe.page;

/**
 * What of the daemon does not change while it runs.
 *
 * @param range of addresses; empty if none are handed out
 * @param domain of names; empty if there are none
 * @param sinceMillis when it was started, since 1970
 */
public record About(String version, String range, String domain, String bridge, long sinceMillis) {}
