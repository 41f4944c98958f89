package weave.tools.cni;

import java.util.Arrays;
import java.util.stream.Collectors;

/** The supported versions of the CNI specification, oldest first. */
enum SpecVersion {
    V0_1_0("0.1.0"),
    V0_2_0("0.2.0"),
    V0_3_0("0.3.0"),
    V0_3_1("0.3.1"),
    V0_4_0("0.4.0"),
    V1_0_0("1.0.0"),
    V1_1_0("1.1.0");

    private final String text;

    SpecVersion(String text) {
        this.text = text;
    }

    /**
     * Parses {@code cniVersion}. A configuration without it predates the field.
     *
     * @throws CniException if the version is not supported
     */
    static SpecVersion of(String text) {
        if (text.isEmpty()) {
            return V0_2_0;
        }
        return Arrays.stream(values())
                .filter(version -> version.text.equals(text))
                .findFirst()
                .orElseThrow(() ->
                        new CniException(
                                CniException.INCOMPATIBLE_VERSION,
                                "incompatible CNI versions: cniVersion is \""
                                        + text
                                        + "\", want one of "
                                        + all()));
    }

    private static String all() {
        return Arrays.stream(values()).map(SpecVersion::text).collect(Collectors.joining(", "));
    }

    String text() {
        return text;
    }

    boolean isAtLeast(SpecVersion other) {
        return compareTo(other) >= 0;
    }
}
