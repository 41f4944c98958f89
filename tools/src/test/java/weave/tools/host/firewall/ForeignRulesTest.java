package weave.tools.host.firewall;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ForeignRulesTest {
    private static final String OWN =
            new HostRules(
                            "weave",
                            6784,
                            null,
                            6783,
                            List.of(new HostRules.ExposedNetwork("10.32.0.0/12", true)),
                            List.of(),
                            IpFamily.IPV4)
                    .tables().stream()
                            .map(table -> table.restoration(SavedRules.parse("")).orElseThrow())
                            .collect(Collectors.joining())
                            .replaceAll("-I (\\S+) \\d+", "-A $1");

    @Test
    void shouldFindNothingWhenOnlyWeavedHasRules() {
        assertEquals(Optional.empty(), ForeignRules.in(OWN + ":BROUTING ACCEPT\n"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    -A INPUT -s 203.0.113.7/32 -j DROP                   | chain INPUT
                    -A FORWARD -i weave -o eth1 -j DROP                  | chain FORWARD
                    -A OUTPUT -m comment --comment "a -j WEAVE" -j DROP  | chain OUTPUT
                    :DOCKER-USER - [0:0]                                 | chain DOCKER-USER
                    :WEAVER - [0:0]                                      | chain WEAVER
                    :WEAVE-NPC - [0:0]                                   | chain WEAVE-NPC
                    "# Table `raw' is incompatible, use 'nft' tool."     | table raw
                    """,
            quoteCharacter = '"')
    void shouldNameThePlaceWhenAnotherProgramHasARule(String line, String place) {
        assertEquals(Optional.of(place), ForeignRules.in(OWN + line + "\n"));
    }
}
