package weave.core.policy;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * An entry of {@code domainNames}.
 *
 * @param domain in lower case, without a wildcard or a trailing dot
 * @param isWildcard whether it matches the names below the domain, instead of the domain itself
 */
public record DomainPattern(String domain, boolean isWildcard) {
    /** The length of the longest DNS name, without its trailing dot. */
    public static final int NAME_LENGTH_MAX = 253;

    private static final String WILDCARD = "*.";

    /** Normalises a pattern such as {@code *.Example.com.}, without validating it. */
    public static DomainPattern of(String text) {
        String name = normalise(text);
        return name.startsWith(WILDCARD)
                ? new DomainPattern(name.substring(WILDCARD.length()), true)
                : new DomainPattern(name, false);
    }

    /** A name in lower case, without a trailing dot. */
    public static String normalise(String name) {
        return (name.endsWith(".") ? name.substring(0, name.length() - 1) : name)
                .toLowerCase(Locale.ROOT);
    }

    /** Whether it matches a {@linkplain #normalise normalised} name. */
    public boolean matches(String name) {
        return isWildcard
                ? name.length() > domain.length() + 1
                        && name.endsWith(domain)
                        && name.charAt(name.length() - domain.length() - 1) == '.'
                : name.equals(domain);
    }

    /** This pattern, and the wildcards that match every name that it matches. */
    public List<DomainPattern> withWiderOnes() {
        List<DomainPattern> all = new ArrayList<>(List.of(this));
        for (int dot = domain.indexOf('.'); dot >= 0; dot = domain.indexOf('.', dot + 1)) {
            all.add(new DomainPattern(domain.substring(dot + 1), true));
        }
        return all;
    }

    @Override
    public String toString() {
        return isWildcard ? WILDCARD + domain : domain;
    }
}
