package weave.tools.hosts;

/** Makes a host's daemon find nft and no iptables. */
final class WithoutIptables {
    /** Hides iptables from the daemon alone. */
    private static final String SCRIPT =
            """
            mkdir -p "$1" && cp -L /usr/sbin/nft /usr/sbin/ip "$1" \\
                && exec unshare --mount --propagation=slave \\
                    sh -c 'mount --bind "$1" /usr/sbin && shift && exec "$@"' sh "$@"
            """;

    private WithoutIptables() {}

    /** Applies from the daemon's next start. */
    static Host prepare(Host host) {
        String programs = host.folder().resolve("sbin").toString();
        String weaved = Host.WEAVED;
        return host.by("sh", "-c", SCRIPT, "sh", programs, weaved);
    }
}
