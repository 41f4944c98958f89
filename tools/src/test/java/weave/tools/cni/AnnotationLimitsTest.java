package weave.tools.cni;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import weave.gossip.ipam.Cidr;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.UsageException;
import weave.tools.weaved.Flags;

class AnnotationLimitsTest {
    private static final Optional<Cidr> RANGE = Optional.of(Cidr.parse("10.32.0.0/12"));

    private static Optional<AnnotationLimits> read(String... flags) {
        Environment environment = new Environment(Map.of(), "host");
        return Flags.parse(flags).config(environment).of(CniOptions.class);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    any                           | web   | 198.51.100.7/24 | true  | true
                    None                          | web   | 10.32.0.7/12    | false | false
                    range                         | web   | 10.32.0.7/12    | true  | true
                    range                         | web   | 10.40.0.7/24    | true  | true
                    range                         | web   | 10.32.0.7/8     | false | false
                    range                         | web   | 198.51.100.7/24 | false | false
                    range                         | web   | fd00::7/64      | false | false
                    infra=range                   | web   | 10.32.0.7/12    | false | false
                    infra=range                   | ''    | 10.32.0.7/12    | false | false
                    range, infra=198.51.100.0/24  | infra | 198.51.100.7/24 | true  | true
                    range, infra=198.51.100.0/24  | infra | 198.51.100.7/12 | false | false
                    range, infra=198.51.100.0/24  | web   | 198.51.100.7/24 | false | false
                    10.40.3.0/24                  | web   | 10.40.3.7/12    | true  | false
                    10.40.3.0/24                  | web   | 10.40.4.7/12    | false | false
                    infra=fd00::/48               | infra | fd00::7/64      | true  | true
                    """)
    void shouldAllowAChoiceOnlyWhenAnEntryCoversIt(
            String value, String namespace, String choice, boolean asAddress, boolean asSubnet) {
        AnnotationLimits limits = read("--address-annotations=" + value).orElseThrow();
        Cidr chosen = Cidr.parse(choice);
        assertEquals(asAddress, limits.allowsAddress(namespace, chosen, RANGE));
        assertEquals(asSubnet, limits.allowsSubnet(namespace, chosen.network(), RANGE));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", ",", "infra", "none,range", "=range", "a=", "A_b=range", "10.0.0.1/8"})
    void shouldRefuseTheFlagWhenItsValueIsMalformed(String value) {
        UsageException refusal =
                assertThrows(UsageException.class, () -> read("--address-annotations", value));
        assertTrue(refusal.getMessage().contains("--address-annotations"), refusal.getMessage());
    }

    @Test
    void shouldUseTheLastValueWhenTheFlagIsRepeated() {
        assertEquals(Optional.empty(), read());
        assertEquals(
                read("--address-annotations=none"),
                read("--address-annotations=range", "--address-annotations=none"));
    }
}
