package weave.tools.policy.report;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import weave.core.policy.AddressPrefix;
import weave.core.policy.DomainPattern;
import weave.kernel.endpoint.LearnedName;
import weave.tools.daemon.findings.Finding;

/**
 * The domain names that this host's containers have resolved. Reads the kernel's tables, and may
 * block.
 *
 * @param lookup by a port's index and an address
 * @param latest likewise; the last name that was resolved to it, whether or not a rule has that
 * @param unsupported why the kernel cannot learn names, if rules need it
 * @param egressFindings the reasons why containers' egress rules do not work as written
 */
public record LearnedNames(
        BiFunction<Integer, AddressPrefix, List<LearnedName>> lookup,
        BiFunction<Integer, AddressPrefix, Optional<LearnedName>> latest,
        Supplier<Optional<String>> unsupported,
        Supplier<List<Finding>> egressFindings) {
    /** For a host without network policy. */
    public static final LearnedNames NONE =
            new LearnedNames(
                    (_, _) -> List.of(), (_, _) -> Optional.empty(), Optional::empty, List::of);

    /** The names of an address, expired ones too. The one that lasts longest comes first. */
    public List<LearnedName> of(int port, AddressPrefix address) {
        return lookup.apply(port, address);
    }

    /**
     * The name that a denied connection needed.
     *
     * @param name printable
     * @param isExpired whether it is allowed, but its answer has expired
     */
    public record Needed(String name, boolean isExpired) {}

    /**
     * Empty if the container has not resolved the address.
     *
     * @param allows whether a name would allow the connection
     */
    public Optional<Needed> needed(int port, AddressPrefix address, Predicate<String> allows) {
        List<LearnedName> known =
                of(port, address).stream()
                        .filter(one -> one.secondsLeft() != LearnedName.NEVER_VALID)
                        .toList();
        Optional<LearnedName> last = latest.apply(port, address);
        // A valid answer for another name explains the connection better than an old one.
        return known.stream()
                .filter(one -> one.isExpired() && last.map(LearnedName::isExpired).orElse(true))
                .filter(one -> allows.test(one.name()))
                .findFirst()
                .map(one -> new Needed(printable(one.name()), true))
                .or(() ->
                        last.or(() -> known.stream().findFirst())
                                .map(one -> new Needed(printable(one.name()), false)));
    }

    /** The names that still allow new connections. */
    public static List<String> current(List<LearnedName> names) {
        return all(names.stream().filter(one -> !one.isExpired()).toList());
    }

    public static List<String> all(List<LearnedName> names) {
        return names.stream().map(LearnedName::name).toList();
    }

    /**
     * A name as one word of printable ASCII, with {@code \DDD} for other bytes as in zone files. A
     * container can put any byte into a label. Overlong text loses its beginning, which no rule
     * depends on.
     */
    public static String printable(String name) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < name.length(); i++) {
            char one = name.charAt(i);
            if (one > ' ' && one <= '~' && one != '\\') {
                text.append(one);
            } else {
                text.append(String.format(Locale.ROOT, "\\%03d", (int) one));
            }
        }
        int excess = text.length() - DomainPattern.NAME_LENGTH_MAX;
        return excess > 0 ? "~" + text.substring(excess + 1) : text.toString();
    }
}
