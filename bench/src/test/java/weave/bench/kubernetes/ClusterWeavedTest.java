package weave.bench.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterWeavedTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    {"Active": true, "TranslatedServices": 5} | ''
                    {"Active": true, "TranslatedServices": 4} | weaved translates 4 of 5 services
                    {"Active": false, "Reason": "a rule"}     | service translation is off: a rule
                    ''                                        | no translation in weave report
                    """)
    void shouldGiveTheReasonWhenNotEveryServiceIsTranslated(String report, String reason)
            throws IOException {
        assertEquals(reason, ClusterWeaved.failure(new JsonMapper().readTree(report), 5));
    }
}
