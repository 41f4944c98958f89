package weave.tools.policy.file;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import weave.core.policy.DomainPattern;

/** The syntax of names and labels: Kubernetes' rules, and the looser ones of other runtimes. */
public final class NameSyntax {
    private static final int LABEL_MAX = 63;
    private static final int SUBDOMAIN_MAX = 253;
    private static final int PORT_NAME_MAX = 15;

    private static final String LABEL = "[a-z0-9](?:[-a-z0-9]*[a-z0-9])?";
    private static final Pattern DNS_LABEL = Pattern.compile(LABEL);
    private static final Pattern DNS_SUBDOMAIN = Pattern.compile(LABEL + "(?:\\." + LABEL + ")*");
    private static final Pattern LABEL_VALUE =
            Pattern.compile("[A-Za-z0-9](?:[-A-Za-z0-9_.]*[A-Za-z0-9])?");
    private static final Pattern DOCKER_LABEL =
            Pattern.compile("[A-Za-z0-9/](?:[-A-Za-z0-9_./:@+]*[A-Za-z0-9/])?");
    private static final Pattern CONTAINER_GLOB = Pattern.compile("[-A-Za-z0-9_.:@+*]+");

    private static final Pattern HOST_NAME = Pattern.compile("[-\\w.]+");

    /** As in the CRD, whose range A-z also admits a leading underscore. */
    private static final Pattern DOMAIN_LABEL = Pattern.compile("[A-z0-9](?:[-\\w]*[A-Za-z0-9])?");

    private NameSyntax() {}

    public static boolean isNamespace(String text) {
        return text.length() <= LABEL_MAX && DNS_LABEL.matcher(text).matches();
    }

    static boolean isHostGroup(String text) {
        return isNamespace(text);
    }

    static boolean isObjectName(String text) {
        return text.length() <= SUBDOMAIN_MAX && DNS_SUBDOMAIN.matcher(text).matches();
    }

    public static boolean isLabelValue(String text) {
        return text.isEmpty()
                || (text.length() <= LABEL_MAX && LABEL_VALUE.matcher(text).matches());
    }

    public static boolean isLabelKey(String text) {
        int slash = text.indexOf('/');
        String name = text.substring(slash + 1);
        return !name.isEmpty()
                && isLabelValue(name)
                && (slash < 0 || isObjectName(text.substring(0, slash)));
    }

    static boolean isAnnotationKey(String text) {
        return isLabelKey(text.toLowerCase(Locale.ROOT));
    }

    /** Two or more labels, perhaps after {@code *.} or before a final dot. */
    static boolean isDomainPattern(String text) {
        String name = text.startsWith("*.") ? text.substring(2) : text;
        List<String> labels =
                List.of(
                        name.substring(0, name.length() - (name.endsWith(".") ? 1 : 0))
                                .split("\\.", -1));
        return labels.size() > 1 && labels.stream().allMatch(DOMAIN_LABEL.asMatchPredicate());
    }

    /** A valid entry of {@code domainNames} with no wildcard, and nothing that needs escaping. */
    public static boolean isHostName(String text) {
        return isDomainPattern(text) && HOST_NAME.matcher(text).matches();
    }

    /** Whether it matches any name that is short enough for DNS. */
    static boolean fitsDns(DomainPattern pattern) {
        return pattern.toString().length() <= DomainPattern.NAME_LENGTH_MAX
                && Stream.of(pattern.domain().split("\\.", -1))
                        .allMatch(label -> label.length() <= LABEL_MAX);
    }

    static boolean isPortName(String text) {
        return text.length() <= PORT_NAME_MAX
                && isNamespace(text)
                && !text.contains("--")
                && text.chars().anyMatch(Character::isLetter);
    }

    /** Also paths, URLs, image references and hashes, which Docker's labels often hold. */
    static boolean isPlausibleValue(String text) {
        return text.isEmpty() || DOCKER_LABEL.matcher(text).matches();
    }

    /** A colon in a key comes from {@code tier:db} without a space. */
    static boolean isPlausibleKey(String text) {
        return DOCKER_LABEL.matcher(text).matches() && !text.contains(":");
    }

    public static boolean isContainerGlob(String text) {
        return CONTAINER_GLOB.matcher(text).matches();
    }

    /** Whether a normalised name is in weaved's or a cluster's default DNS domain. */
    public static boolean isInternalDomain(String name) {
        return ("." + name).endsWith(".cluster.local") || ("." + name).endsWith(".weave.local");
    }
}
