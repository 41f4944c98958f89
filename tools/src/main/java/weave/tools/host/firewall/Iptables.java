package weave.tools.host.firewall;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import weave.kernel.link.Namespace;
import weave.kernel.netfilter.RulesetMark;
import weave.linux.Errno;
import weave.linux.LinuxException;

/**
 * The iptables programs, in one network namespace. Debian has two sets of them, one for nftables
 * and one for the kernel's older tables; rules made with one set are invisible to the other, and
 * packets obey both. So the one that already holds rules is used, and the system's default where
 * neither or both alike do, unless the kernel has only the other set's tables.
 */
public final class Iptables {
    private static final String DEFAULT = "iptables";
    private static final String NFT = "iptables-nft";
    private static final String LEGACY = "iptables-legacy";
    private static final Path PROC = Path.of("/proc/thread-self/net");
    private static final String IPV4_TABLES = "ip_tables_names";
    private static final String WAIT_SECONDS = "10";

    /** So often a table is written before what stands in it otherwise is no accident. */
    private static final int TRIES = 3;

    private final List<String> entrance;
    private final String program;
    private final boolean isLegacy;

    private Iptables(List<String> entrance, String program, boolean isLegacy) {
        this.entrance = entrance;
        this.program = program;
        this.isLegacy = isLegacy;
    }

    /**
     * Those of the namespace that the calling thread is in.
     *
     * @return empty if none are installed
     */
    public static Optional<Iptables> ofHost() {
        return choose(List.of(), legacyTables());
    }

    /**
     * Those of another namespace, which must stay open as long as they are used.
     *
     * @return empty if none are installed, or {@code nsenter} is not
     */
    public static Optional<Iptables> of(Namespace namespace) {
        if (!Commands.exist("nsenter")) {
            return Optional.empty();
        }
        List<String> entrance = List.of("nsenter", "--net=" + namespace.path(), "--");
        return choose(entrance, namespace.call(Iptables::legacyTables));
    }

    /**
     * Those that a namespace goes by.
     *
     * @param entrance what stands before each command
     * @param legacyTables of the older kind there
     */
    public static Optional<Iptables> choose(List<String> entrance, List<String> legacyTables) {
        if (!Commands.exist(DEFAULT)) {
            return Optional.empty();
        }
        boolean defaultIsLegacy = DefaultVariant.IS_LEGACY;
        Iptables byDefault = new Iptables(entrance, DEFAULT, defaultIsLegacy);
        if (!Commands.exist(NFT) || !Commands.exist(LEGACY)) {
            return Optional.of(byDefault);
        }
        Iptables nft = new Iptables(entrance, NFT, false);
        Iptables legacy = new Iptables(entrance, LEGACY, true);
        if (!hasNftables()) {
            return Optional.of(defaultIsLegacy ? byDefault : legacy);
        }
        // Listing the older tables is free where there are none.
        int legacyCount = legacyTables.isEmpty() ? 0 : legacy.count();
        if (legacyCount == 0 && !defaultIsLegacy) {
            return Optional.of(byDefault);
        }
        int nftCount = nft.count();
        if (nftCount == legacyCount) {
            return Optional.of(defaultIsLegacy && !legacy.loadsIpTables() ? nft : byDefault);
        }
        return Optional.of(nftCount > legacyCount ? nft : legacy);
    }

    private static boolean hasNftables() {
        try {
            var _ = RulesetMark.ofNftables();
            return true;
        } catch (LinuxException refused) {
            return refused.errno() != Errno.EINVAL && refused.errno() != Errno.EPROTONOSUPPORT;
        }
    }

    /** Whether the kernel has the module {@code ip_tables}, which the first listing loads. */
    private boolean loadsIpTables() {
        return Files.exists(PROC.resolve(IPV4_TABLES)) || !save("filter").chains().isEmpty();
    }

    /** The programs of the same set for IPv6. */
    public Iptables forIpv6() {
        return new Iptables(entrance, program.replace(DEFAULT, "ip6tables"), isLegacy);
    }

    boolean isInstalled() {
        return Commands.exist(program);
    }

    /** Reads a table; one that does not exist yet, or that the kernel lacks, is empty. */
    public SavedRules save(String table) {
        if (!isLegacy) {
            // iptables-nft-save fetches the rules of all tables, whichever it is asked for.
            try {
                return SavedRules.parse(read(program, "-t", table, "-S"));
            } catch (FirewallException _) {
                // Unlike iptables-save, -S fails for a table with rules that only nft can express.
            }
        }
        try {
            return SavedRules.parse(read(program + "-save", "-t", table));
        } catch (FirewallException refused) {
            if (refused.getMessage().endsWith("(do you need to insmod?)")) {
                return SavedRules.parse("");
            }
            throw refused;
        }
    }

    /**
     * Has a table hold what it shall. If somebody else changes it between the reading and the
     * writing, or before what was written is read again, that is mended at once.
     *
     * @return whether there was something to do
     * @throws MissingModuleException if the kernel cannot hold it
     * @throws UnknownFormException if it is shown otherwise than it was written
     * @throws FirewallException if it cannot be read or written
     */
    public boolean establish(WantedTable table) {
        Optional<String> script = table.restoration(save(table.name()));
        if (script.isEmpty()) {
            return false;
        }
        FirewallException trouble = null;
        for (int i = 0; i < TRIES && script.isPresent(); i++) {
            trouble = tryRestore(script.get());
            script = table.restoration(save(table.name()));
        }
        if (script.isEmpty()) {
            return true;
        }
        throw trouble != null
                ? trouble
                : new UnknownFormException(
                        this + " lists weaved's rules in an unknown format: table " + table.name());
    }

    /**
     * Removes a table's rules, and then its chains: a chain that cannot go does not keep the rules.
     *
     * @return which chains are left, and why, a line each
     * @throws FirewallException if it cannot be read or written
     */
    List<String> remove(WantedTable table) {
        table.removal(save(table.name())).ifPresent(this::restore);
        SavedRules rest = save(table.name());
        table.deletion(rest).ifPresent(this::restore);
        return table.needed(rest);
    }

    /** Like {@link #remove}, but returns a failure as a line. */
    List<String> tryRemove(WantedTable table) {
        try {
            return remove(table);
        } catch (FirewallException refused) {
            return List.of(refused.getMessage());
        }
    }

    /** Returns why not, or {@code null}. */
    private FirewallException tryRestore(String script) {
        try {
            restore(script);
            return null;
        } catch (MissingModuleException lasting) {
            throw lasting;
        } catch (FirewallException refused) {
            return refused;
        }
    }

    /** Carries out a script of one table, all of it or nothing. */
    public void restore(String script) {
        Commands.run(
                command(program + "-restore", "-w", WAIT_SECONDS, "--noflush"),
                script,
                errors -> MissingModuleException.check(program, errors));
    }

    /**
     * What changes when somebody changes the rules. On the host only.
     *
     * @throws LinuxException if the kernel does not tell
     */
    public long mark(LongSupplier nftables) {
        if (!isLegacy) {
            return nftables.getAsLong();
        }
        return program.startsWith(DEFAULT)
                ? RulesetMark.ofLegacy(legacyTables())
                : RulesetMark.ofLegacyIpv6(legacyTablesOfIpv6());
    }

    private int count() {
        return SavedRules.parse(read(program + "-save")).count();
    }

    private String read(String... words) {
        return Commands.run(command(words), "");
    }

    private List<String> command(String... words) {
        List<String> whole = new ArrayList<>(entrance);
        whole.addAll(List.of(words));
        return whole;
    }

    /**
     * A table that there is, as one of the programs shows it.
     *
     * @param program such as {@code iptables-legacy}
     * @throws FirewallException if it is not installed
     */
    public static SavedRules saved(String program, String table) {
        boolean isDefault =
                !Commands.exist(program)
                        && Commands.exist(DEFAULT)
                        && program.equals(DefaultVariant.IS_LEGACY ? LEGACY : NFT);
        return new Iptables(List.of(), isDefault ? DEFAULT : program, program.endsWith("-legacy"))
                .save(table);
    }

    /** The tables of the older kind that were ever used in the calling thread's namespace. */
    public static List<String> legacyTables() {
        return names(IPV4_TABLES);
    }

    /** The same of IPv6. */
    public static List<String> legacyTablesOfIpv6() {
        return names("ip6_tables_names");
    }

    /** The same of ARP. */
    public static List<String> legacyTablesOfArp() {
        return names("arp_tables_names");
    }

    private static List<String> names(String file) {
        Path list = PROC.resolve(file);
        // Most kernels have none, and are asked every few seconds.
        if (!Files.exists(list)) {
            return List.of();
        }
        try {
            return Files.readAllLines(list).stream().sorted().toList();
        } catch (IOException _) {
            return List.of();
        }
    }

    @Override
    public String toString() {
        return program + (isLegacy ? " (legacy)" : " (nf_tables)");
    }

    /** Asked once: alternatives do not change under a running daemon. */
    private static final class DefaultVariant {
        static final boolean IS_LEGACY =
                !Commands.run(List.of(DEFAULT, "--version"), "").contains("nf_tables");
    }
}
