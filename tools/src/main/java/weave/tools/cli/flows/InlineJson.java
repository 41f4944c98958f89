package weave.tools.cli.flows;

import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import weave.tools.flows.model.FlowJson;
import weave.tools.flows.model.FlowReport;

/**
 * The output of {@code --json}: the API's format, with each flow's ends in place of their indexes.
 */
public final class InlineJson {
    /** Escaping keeps names intact in every locale, and their control characters off terminals. */
    private static final JsonMapper MAPPER =
            JsonMapper.builder()
                    .enable(JsonWriteFeature.ESCAPE_NON_ASCII)
                    .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
                    .build();

    private InlineJson() {}

    /** Prints the report as one object. */
    public static void printReport(FlowReport report, PrintWriter out) throws IOException {
        MAPPER.writerWithDefaultPrettyPrinter().writeValue(out, inline(report));
        out.println();
    }

    /** Prints each flow as one line. */
    public static void printLines(FlowReport report, PrintWriter out) throws IOException {
        for (JsonNode flow : inline(report).path("flows")) {
            out.println(MAPPER.writeValueAsString(flow));
        }
    }

    private static ObjectNode inline(FlowReport report) throws IOException {
        ObjectNode root = (ObjectNode) MAPPER.readTree(FlowJson.write(report));
        JsonNode ends = root.remove("ends");
        for (JsonNode row : root.path("flows")) {
            ObjectNode flow = (ObjectNode) row;
            for (String key : List.of("source", "destination", "masqueradedAs")) {
                JsonNode end = ends.path(flow.path(key).asInt(-1));
                if (end.isMissingNode()) {
                    flow.remove(key);
                } else {
                    flow.set(key, end);
                }
            }
            for (String key : List.of("enteredGateways", "leftGateways")) {
                if (flow.get(key) instanceof ArrayNode indexes) {
                    ArrayNode gateways = flow.putArray(key);
                    indexes.forEach(index -> gateways.add(ends.path(index.asInt())));
                }
            }
        }
        return root;
    }
}
