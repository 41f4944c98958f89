package weave.tools.host.firewall;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import weave.linux.LinuxException;
import weave.tools.host.monitor.HostState;

/**
 * Keeps a declared {@link RuleSet} of one IP family in the kernel: with iptables, or with nft in a
 * table of its own if iptables is absent or the kernel lacks a module for these rules. It reads the
 * rules only after the set or any rule of the host has changed, and writes only what differs.
 *
 * <p>Only a {@link MissingModuleException} moves the rules from iptables to nft. They stay there
 * for as long as nft can do the job; the next daemon tries iptables again.
 *
 * <p>Methods throw {@link FirewallException} or {@link LinuxException} if they fail. One thread at
 * a time, except for {@link #name}, {@link #description}, {@link #replacesIptables} and {@link
 * #trouble}.
 */
final class RuleKeeper {
    private static final Logger LOG = System.getLogger("weaved.host");
    private static final String NFTABLES = "nftables";

    private final NftTable emptyTable;
    private final HostState host;
    private final IpFamily family;
    private final Supplier<Optional<Iptables>> programs;
    private final Set<String> abandonedTables = new HashSet<>();

    /** The tables of iptables for which the kernel lacks a module. */
    private final Map<String, MissingModuleException> unsupportedTables = new LinkedHashMap<>();

    /** Null before the first selection, and while it is not installed. */
    private volatile Iptables iptables;

    private volatile boolean usesNft;
    private volatile Optional<String> trouble = Optional.empty();

    /** The set that the kernel had at {@link #mark}; null if that is unknown. */
    private RuleSet verified;

    private long mark;

    /** The set of the last {@link #write}; null if that failed. */
    private RuleSet installed;

    /** Whether a table from before iptables worked may be left. */
    private boolean mayHaveNftTable = true;

    /** Whether iptables may still have rules that have moved to nft. */
    private boolean mayHaveMovedRules;

    /**
     * @param programs finds the host's iptables for IPv4, whose set serves both families
     */
    RuleKeeper(
            HostState host,
            NftTable.Kind kind,
            IpFamily family,
            String bridge,
            Supplier<Optional<Iptables>> programs) {
        this.emptyTable = new NftTable(kind, family, bridge);
        this.programs = () -> programs.get().map(family::programs).filter(Iptables::isInstalled);
        this.family = family;
        this.host = host;
    }

    static boolean isInstalled() {
        return Commands.exist("iptables") || Nftables.isInstalled();
    }

    /**
     * Selects the program that is installed now.
     *
     * @return whether this is the first selection, or iptables was installed or removed
     */
    boolean select() {
        Iptables found = programs.get().orElse(null);
        if (found == null && !Nftables.isInstalled()) {
            throw new FirewallException(
                    "neither " + family.keyword() + "tables nor nft is installed");
        }
        boolean isNew = found == null ? !usesNft || iptables != null : iptables == null;
        if (isNew) {
            unsupportedTables.clear();
        }
        iptables = found;
        usesNft = found == null || !unsupportedTables.isEmpty();
        verified = null;
        return isNew;
    }

    /** Whether nft is used although iptables is installed. */
    boolean replacesIptables() {
        return usesNft && iptables != null;
    }

    /** Empty unless iptables is installed and has been selected. */
    Optional<Iptables> iptables() {
        return Optional.ofNullable(iptables);
    }

    /** The prefix of log lines. */
    String name() {
        return usesNft ? NFTABLES : family.keyword() + "tables";
    }

    /** Like {@link #name}, with the variant of iptables; empty before the first selection. */
    String description() {
        return usesNft ? NFTABLES : iptables().map(Iptables::toString).orElse("");
    }

    /** Whether these rules were found in the kernel at the last {@link #write}. */
    boolean hasVerified(RuleSet wanted) {
        return wanted.equals(verified);
    }

    /** Whether the kernel may lack these rules. Runs no program. */
    boolean isOutdated(RuleSet wanted) {
        return !hasVerified(wanted) || currentMark() != mark;
    }

    private long currentMark() {
        if (iptables == null) {
            return host.nftablesMark();
        }
        return usesNft ? RulesMark.of(host) : iptables.mark(host::nftablesMark);
    }

    /**
     * Installs the rules. Call {@link #dropObsolete} afterwards.
     *
     * @return the names of the tables that had to be written
     */
    List<String> write(RuleSet wanted) {
        verified = null;
        installed = null;
        // Before the rules are read, so that a concurrent change is noticed next time.
        mark = currentMark();
        List<String> written = new ArrayList<>();
        FirewallException failure = iptables == null ? null : writeTables(wanted, written);
        if (usesNft) {
            writeNftTable(wanted, written);
        }
        if (failure != null) {
            throw failure;
        }
        installed = wanted;
        // If new rules are flushed at once, iptables-legacy has the old mark again.
        verified = written.isEmpty() ? wanted : null;
        return written;
    }

    /** A table that fails does not keep the others from being written. Returns why, or null. */
    private FirewallException writeTables(RuleSet wanted, List<String> written) {
        FirewallException failure = null;
        for (WantedTable table : wanted.tables()) {
            try {
                if (belongsInIptables(wanted, table)
                        && writeTable(table, wanted.isAlwaysRetried())) {
                    written.add(table.name());
                }
            } catch (MissingModuleException missing) {
                if (table.essential() && Nftables.isInstalled()) {
                    unsupportedTables.put(table.name(), missing);
                    usesNft = true;
                    mayHaveMovedRules = true;
                } else if (table.essential()) {
                    failure = new FirewallException(missing.getMessage() + ", or install nftables");
                }
            } catch (FirewallException e) {
                failure = table.essential() ? e : failure;
            }
        }
        return failure;
    }

    private boolean belongsInIptables(RuleSet wanted, WantedTable table) {
        return !usesNft
                || (wanted.acceptsIn(table.name()) && !unsupportedTables.containsKey(table.name()));
    }

    private void writeNftTable(RuleSet wanted, List<String> written) {
        mayHaveNftTable = true;
        try {
            if (Nftables.establish(wanted.nftTable())) {
                written.add("table " + emptyTable);
            }
            for (String table : unsupportedTables.keySet()) {
                if (wanted.acceptsIn(table) && iptables.save(table).dropsByDefault("FORWARD")) {
                    throw new FirewallException(
                            "nft cannot override the drop in iptables' FORWARD");
                }
            }
        } catch (FirewallException refused) {
            throw unsupportedTables.isEmpty() ? refused : returnToIptables(refused);
        }
    }

    /** The next write succeeds as soon as either program has its modules. */
    private FirewallException returnToIptables(FirewallException ofNft) {
        FirewallException missing = unsupportedTables.values().iterator().next();
        unsupportedTables.clear();
        usesNft = false;
        return ofNft instanceof MissingModuleException
                ? missing
                : new FirewallException(ofNft.getMessage() + "; " + missing.getMessage());
    }

    private boolean writeTable(WantedTable table, boolean isAlwaysRetried) {
        try {
            return !abandonedTables.contains(table.name()) && iptables.establish(table);
        } catch (UnknownFormException e) {
            if (isAlwaysRetried) {
                throw e;
            }
            // Adding again and again would fill the table.
            abandonedTables.add(table.name());
            throw new FirewallException(e.getMessage() + " is no longer maintained");
        }
    }

    /**
     * Runs a repair. Its failure is not thrown, but logged once and kept as the {@link #trouble}.
     *
     * @param subject begins the log line
     */
    void attempt(Level level, Supplier<String> subject, Runnable repair) {
        try {
            repair.run();
            clearTrouble();
        } catch (FirewallException | LinuxException refused) {
            Optional<String> reason = Optional.of(refused.getMessage());
            if (!reason.equals(trouble) && !Thread.currentThread().isInterrupted()) {
                LOG.log(level, subject.get() + ": " + reason.get());
            }
            trouble = reason;
        }
    }

    void clearTrouble() {
        trouble = Optional.empty();
    }

    /** Why the last {@link #attempt} failed. */
    Optional<String> trouble() {
        return trouble;
    }

    /** Our table as nft prints it; empty if there is none. */
    String nftListing() {
        return Nftables.isInstalled() ? Nftables.list(emptyTable) : "";
    }

    /** Whether the last {@link #write} succeeded without nft. */
    boolean isInIptables() {
        return installed != null && !usesNft;
    }

    /** After a successful {@link #write}: removes the same rules of the other program. */
    void dropObsolete() {
        if (isInIptables() && mayHaveNftTable) {
            Nftables.remove(emptyTable);
            mayHaveNftTable = false;
        } else if (installed != null && !unsupportedTables.isEmpty() && mayHaveMovedRules) {
            verified = null;
            installed.tables().stream()
                    .filter(table -> !belongsInIptables(installed, table))
                    .forEach(this::removeMoved);
            mayHaveMovedRules = false;
            String cause = unsupportedTables.values().iterator().next().lack();
            LOG.log(Level.INFO, "Using the nftables table " + emptyTable + ": " + cause);
        }
    }

    private void removeMoved(WantedTable table) {
        boolean isShared = table.isSharedIn(iptables.save(table.name()));
        iptables.remove(isShared ? table.keepingChains() : table)
                .forEach(left -> LOG.log(Level.WARNING, iptables + ": " + left));
    }

    /**
     * Removes the rules from both places. Needs no selection, and no program that is not installed.
     *
     * @return what {@code fromIptables} reports as left
     */
    List<String> remove(Function<Iptables, List<String>> fromIptables) {
        verified = null;
        installed = null;
        Nftables.remove(emptyTable);
        return programs.get().map(fromIptables).orElse(List.of());
    }
}
