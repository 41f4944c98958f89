package weave.tools.observe.page;

/**
 * Properties of the daemon that are constant while it runs.
 *
 * @param range the allocation range; empty if IPAM is off
 * @param domain the DNS domain; empty if DNS is off
 * @param sinceMillis the start time, in milliseconds since the epoch
 */
public record DaemonInfo(
        String version, String range, String domain, String bridge, long sinceMillis) {}
