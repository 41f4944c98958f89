package weave.tools.policy.file;

import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import weave.core.policy.Direction;
import weave.core.policy.NamespacePolicy;
import weave.core.policy.Selector;
import weave.core.policy.Selector.Operator;
import weave.core.policy.Selector.Term;

/**
 * The replacement for a faulty policy: it isolates every container that the policy selects or may
 * have been meant to select, and allows nothing. Other policies still add their rules.
 */
public final class Quarantine {
    /** The namespace of a policy that applies in all of them. */
    static final String EVERY_NAMESPACE = "*";

    /** One name, perhaps within stray quotes or spaces. */
    private static final Pattern NAMESPACE =
            Pattern.compile(
                    "[\\h\\v\"'`\\p{Pi}\\p{Pf}„]*+"
                            + "([\\w.-]{1,253}+)[\\h\\v\"'`\\p{Pi}\\p{Pf}]*+");

    private Quarantine() {}

    /** One policy for each namespace that the author may have meant. */
    static List<NamespacePolicy> of(PolicyField object, NamespacePolicy policy) {
        PolicyField metadata = object.required("metadata");
        boolean isSpecDoubtful = metadata.children().anyMatch(MetadataValidator::isMisplaced);
        Selector selector = isSpecDoubtful ? Selector.ALL : widened(policy.selector());
        Set<Direction> directions =
                isSpecDoubtful ? EnumSet.allOf(Direction.class) : policy.directions();
        return namespaces(metadata, policy.namespace()).stream()
                .map(one -> new NamespacePolicy(one, policy.name(), selector, directions, Map.of()))
                .toList();
    }

    private static Set<String> namespaces(PolicyField metadata, String parsed) {
        Set<String> all = new TreeSet<>();
        Stream.concat(
                        Stream.of(parsed),
                        metadata.children()
                                .filter(MetadataValidator::isMisspeltNamespace)
                                .map(field -> field.node().text()))
                .forEach(text -> all.addAll(candidates(text)));
        return all.contains(EVERY_NAMESPACE) ? Set.of(EVERY_NAMESPACE) : all;
    }

    /** Podman's namespaces may have capitals and underscores, so the name also counts as it is. */
    private static List<String> candidates(String text) {
        Matcher name = NAMESPACE.matcher(text);
        return Optional.of(name)
                .filter(Matcher::matches)
                .map(_ -> name.group(1).toLowerCase(Locale.ROOT).replaceAll("[_.]", "-"))
                .filter(NameSyntax::isNamespace)
                .map(corrected -> List.of(name.group(1), corrected))
                .orElse(List.of(EVERY_NAMESPACE));
    }

    /** Keeps the valid conditions. For a label with an invalid value, only the key is required. */
    static Selector widened(Selector selector) {
        Map<String, String> labels = new HashMap<>();
        List<Term> terms = new ArrayList<>();
        selector.labels()
                .forEach((key, value) -> {
                    if (NameSyntax.isPlausibleKey(key) && NameSyntax.isPlausibleValue(value)) {
                        labels.put(key, value);
                    } else if (NameSyntax.isPlausibleKey(key)) {
                        terms.add(exists(key));
                    }
                });
        for (Term term : selector.terms()) {
            if (!NameSyntax.isPlausibleKey(term.key())) {
                continue;
            }
            if (term.values().stream().allMatch(NameSyntax::isPlausibleValue)) {
                terms.add(term);
            } else if (term.operator() == Operator.IN) {
                terms.add(exists(term.key()));
            }
        }
        boolean areNamesSound =
                selector.names().stream()
                        .map(PolicyParser::globText)
                        .allMatch(NameSyntax::isContainerGlob);
        boolean areGroupsSound = selector.hostGroups().stream().allMatch(NameSyntax::isHostGroup);
        Selector wide =
                new Selector(
                        labels,
                        terms,
                        areNamesSound ? selector.names() : List.of(),
                        selector.subnets(),
                        areGroupsSound ? selector.hostGroups() : List.of());
        return wide.equals(selector) ? selector : wide;
    }

    private static Term exists(String key) {
        return new Term(key, Operator.EXISTS, Set.of());
    }

    /** Replaces each policy for {@link #EVERY_NAMESPACE} with one for each of these. */
    public static List<NamespacePolicy> expand(
            List<NamespacePolicy> all, Collection<String> namespaces) {
        List<NamespacePolicy> expanded = new ArrayList<>(all.size());
        for (NamespacePolicy one : all) {
            if (!one.namespace().equals(EVERY_NAMESPACE)) {
                expanded.add(one);
                continue;
            }
            for (String namespace : namespaces) {
                expanded.add(
                        new NamespacePolicy(
                                namespace,
                                one.name(),
                                one.selector(),
                                one.directions(),
                                one.rules()));
            }
        }
        return expanded;
    }
}
