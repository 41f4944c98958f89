package weave.tools.hosts;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import weave.testkit.NetworkNamespace;

/**
 * Gives three hosts with {@code --mtu=auto} random uplink and path MTUs, with ICMP filtered or not,
 * and changes them under open TCP connections. After each change it compares the hosts' MTUs and
 * the paths' limits with its own arithmetic, and sends TCP and one-shot datagrams both ways.
 */
final class MtuChecker {
    private static final int[] USUAL = {1280, 1400, 1460, 1500, 1500, 8500, 9000, 9000};
    private static final int MIN = 1280;
    private static final int ENCRYPTED_SLEEVE = 102;
    private static final int VXLAN = 50;
    private static final int ESP = 34;

    private static final int IPV6_EXTRA = 20;

    private final Lab lab;
    private final Variant variant;
    private final Random random;
    private final RoutedUnderlay underlay;
    private final List<Site> sites = new ArrayList<>();
    private final List<String> flags;

    /** What sets a mesh apart, besides its flags. */
    enum Variant {
        USUAL,
        IPV6_UNDERLAY,
        /** A fourth host runs the release, with its default MTU. */
        WITH_RELEASE
    }

    private static final class Site {
        Host host;
        Container box;
        int uplink;
        int path = RoutedUnderlay.JUMBO;
        boolean isReleased;
        boolean obeysCachedPathMtu;
        boolean hasBeenNarrow;

        int narrowest() {
            return Math.min(uplink, path);
        }
    }

    private MtuChecker(Lab lab, long seed, Variant variant, List<String> flags) {
        this.variant = variant;
        this.lab = lab;
        this.flags = flags;
        random = new Random(seed);
        underlay = new RoutedUnderlay(lab, variant == Variant.IPV6_UNDERLAY);
    }

    static void check(Lab lab, long seed, int rounds, Variant variant, String... flags)
            throws Exception {
        MtuChecker checker = new MtuChecker(lab, seed, variant, List.of(flags));
        for (int i = 0; i < (variant == Variant.WITH_RELEASE ? 4 : 3); i++) {
            checker.addHost(i == 3);
        }
        checker.awaitLimits();
        List<SteadyStream> streams = new ArrayList<>();
        try {
            for (Site from : checker.sites) {
                Container to = checker.next(from).box;
                from.box.awaitReaches(to, Host.SOON);
                streams.add(MtuTraffic.stream(from.box.namespace(), to.namespace(), to.ip()));
                streams.add(MtuTraffic.stream(from.box.namespace(), to.namespace(), to.ipv6()));
            }
            for (int round = 0; round < rounds; round++) {
                checker.change(Math.floorMod(seed + round, 2) == 0);
                checker.awaitLimits();
                streams.forEach(MtuTraffic::awaitProgress);
                checker.sendNewTraffic();
            }
        } finally {
            for (SteadyStream stream : streams) {
                stream.close();
            }
        }
    }

    /** All begin wide, so that the first connections have an MSS that later paths refuse. */
    private void addHost(boolean isReleased) {
        Site site = new Site();
        site.isReleased = isReleased;
        site.uplink = RoutedUnderlay.JUMBO;
        site.host = underlay.add(lab.host("host" + sites.size()), site.uplink);
        List<String> all = new ArrayList<>(flags);
        if (isReleased) {
            site.host.by(Host.releasedWeaved());
            site.obeysCachedPathMtu = site.host.releasedVersion().equals("0.1.0");
        } else {
            all.add("--mtu=auto");
        }
        all.add("--no-discovery");
        sites.forEach(earlier -> all.add(earlier.host.address()));
        site.host.start(all.toArray(String[]::new));
        sites.add(site);
        site.box = lab.container(site.host, mtuOf(site));
    }

    private void change(boolean isFiltered) {
        underlay.filterIcmp(isFiltered);
        StringBuilder text = new StringBuilder("ICMP filtered: " + isFiltered);
        for (Site site : sites) {
            site.uplink = anyMtu(site);
            site.path = random.nextBoolean() ? RoutedUnderlay.JUMBO : anyMtu(site);
            site.hasBeenNarrow |= site.narrowest() < Lab.ETHERNET_MTU;
            underlay.setMtus(site.host, site.uplink, site.path);
            text.append("; uplink " + site.uplink + ", path " + site.path);
        }
        System.out.println(text);
        // The changelog's remedy for 0.1.0, whose heartbeats are limited by the cached path MTU.
        sites.stream()
                .filter(site -> site.obeysCachedPathMtu)
                .forEach(site -> MtuTraffic.forgetPathMtus(site.host.namespace()));
    }

    /** The release loses one-shot datagrams on a narrow path, whatever its peers do. */
    private int anyMtu(Site site) {
        int mtu =
                random.nextInt(4) == 0
                        ? random.nextInt(MIN, RoutedUnderlay.JUMBO)
                        : USUAL[random.nextInt(USUAL.length)];
        return site.isReleased ? Math.max(mtu, Lab.ETHERNET_MTU) : mtu;
    }

    private int mtuOf(Site site) {
        return sites.stream().anyMatch(one -> one.isReleased)
                ? Lab.CONTAINER_MTU
                : Math.max(MIN, site.uplink - ENCRYPTED_SLEEVE - outerExtra());
    }

    private void awaitLimits() {
        for (Site site : sites) {
            MtuTraffic.awaitMtu(site.box.namespace(), "eth0", mtuOf(site));
            sites.stream().filter(one -> one != site).forEach(other -> awaitLimit(site, other));
        }
    }

    private void awaitLimit(Site site, Site other) {
        String peer = other.host.peerName();
        int path = carried(Math.min(site.narrowest(), other.narrowest()));
        int limit = Math.min(path, Math.min(mtuOf(site), mtuOf(other)));
        boolean hasRelease = site.isReleased || other.isReleased;
        if (usesSleeve()) {
            site.host.awaitConnection("established", "sleeve " + peer, Host.SOON);
        } else if (hasRelease && limit < Lab.CONTAINER_MTU) {
            site.host.awaitConnection("established", peer, Host.SOON);
        } else {
            String cause = limit == mtuOf(other) ? " limit=peer" : " limit=path";
            String text = "mtu=" + limit + (limit == mtuOf(site) ? "$" : cause);
            site.host.awaitConnection("established", "fastdp " + peer + ".*" + text, Host.SOON);
        }
    }

    private boolean usesSleeve() {
        return flags.contains("--datapath=sleeve") || flags.contains("--datapath=xdp");
    }

    private int carried(int pathMtu) {
        boolean isEncrypted = flags.stream().anyMatch(flag -> flag.startsWith("--password"));
        // ESP pads to four bytes.
        return (isEncrypted ? (pathMtu & ~3) - ESP : pathMtu) - VXLAN - outerExtra();
    }

    private int outerExtra() {
        return variant == Variant.IPV6_UNDERLAY ? IPV6_EXTRA : 0;
    }

    private void sendNewTraffic() throws Exception {
        for (Site site : sites) {
            for (Site other : sites) {
                // The release keeps a low limit until long datagrams flow, and drops these.
                if (other != site && !(site.isReleased && other.hasBeenNarrow)) {
                    send(site, other);
                }
            }
        }
    }

    private void send(Site site, Site other) throws Exception {
        NetworkNamespace from = site.box.namespace();
        NetworkNamespace to = other.box.namespace();
        for (String address : List.of(other.box.ip(), other.box.ipv6(), MtuTraffic.GROUP)) {
            // The longest that leaves in one packet, one around that size, and any.
            int whole = mtuOf(site) - (address.contains(":") ? 48 : 28);
            int any = random.nextInt(1, MtuTraffic.DATAGRAM_MAX + 1);
            for (int size : List.of(whole, random.nextInt(MIN - 100, whole + 100), any)) {
                MtuTraffic.awaitOneShot(from, to, address, size);
            }
        }
        String address = random.nextBoolean() ? other.box.ip() : other.box.ipv6();
        // Status shows no limit that could be awaited for sleeve or the release.
        if (!usesSleeve() && !site.isReleased && !other.isReleased) {
            MtuTraffic.assertClamped(from, to, address);
            return;
        }
        try (SteadyStream stream = MtuTraffic.stream(from, to, address)) {
            MtuTraffic.awaitProgress(stream);
        }
    }

    private Site next(Site site) {
        return sites.get((sites.indexOf(site) + 1) % sites.size());
    }
}
