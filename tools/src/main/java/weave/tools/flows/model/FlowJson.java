package weave.tools.flows.model;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The JSON form of a report. Each end is listed once, and referred to by its index. Empty text,
 * lists and maps are omitted.
 */
public final class FlowJson {
    private static final int NO_END = -1;
    private static final String EGRESS = "egress";

    private static final ObjectMapper MAPPER =
            JsonMapper.builder()
                    .disable(MapperFeature.AUTO_DETECT_IS_GETTERS)
                    .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .defaultSetterInfo(JsonSetter.Value.construct(Nulls.AS_EMPTY, Nulls.FAIL))
                    .defaultPropertyInclusion(
                            JsonInclude.Value.construct(
                                    JsonInclude.Include.NON_EMPTY, JsonInclude.Include.ALWAYS))
                    .build();

    /** The component names are the released keys. */
    private record Report(
            long from,
            long to,
            @JsonInclude List<FlowEnd> ends,
            @JsonInclude List<Row> flows,
            int hosts,
            @JsonInclude List<FlowReport.Gap> gaps,
            long omitted,
            long lostPackets,
            List<Integer> inventory,
            Map<String, Map<String, String>> namespaces) {}

    /** A flow. {@code deniedAt} and {@code wouldDenyAt} are {@code egress} or {@code ingress}. */
    private record Row(
            int source,
            int destination,
            int masqueradedAs,
            String service,
            String protocol,
            int port,
            String verdict,
            String deniedAt,
            List<String> policies,
            long connections,
            long failed,
            long packets,
            long bytes,
            long firstSeen,
            long lastSeen,
            List<Integer> enteredGateways,
            List<Integer> leftGateways,
            String domain,
            String wouldDenyAt,
            List<String> wouldDenyBy,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean answerExpired) {}

    private final Map<FlowEnd, Integer> indexes = new LinkedHashMap<>();

    private FlowJson() {}

    public static byte[] write(FlowReport report) {
        FlowJson json = new FlowJson();
        List<Row> rows = report.flows().stream().map(json::row).toList();
        List<Integer> inventory = report.inventory().stream().map(json::index).toList();
        try {
            return MAPPER.writeValueAsBytes(
                    new Report(
                            report.from(),
                            report.to(),
                            List.copyOf(json.indexes.keySet()),
                            rows,
                            report.hosts(),
                            report.gaps(),
                            report.omitted(),
                            report.lostPackets(),
                            inventory,
                            report.namespaces()));
        } catch (JsonProcessingException impossible) {
            throw new AssertionError(impossible);
        }
    }

    private int index(FlowEnd end) {
        return indexes.computeIfAbsent(end, _ -> indexes.size());
    }

    private static String side(Flow.Verdict verdict) {
        return switch (verdict) {
            case ALLOWED -> "";
            case DENIED_AT_EGRESS -> EGRESS;
            case DENIED_AT_INGRESS -> "ingress";
        };
    }

    private static Flow.Verdict verdict(String side) {
        return switch (side) {
            case "" -> Flow.Verdict.ALLOWED;
            case EGRESS -> Flow.Verdict.DENIED_AT_EGRESS;
            default -> Flow.Verdict.DENIED_AT_INGRESS;
        };
    }

    private Row row(Flow flow) {
        FlowCounts counts = flow.counts();
        return new Row(
                index(flow.source()),
                index(flow.destination()),
                flow.masqueradedAs().map(this::index).orElse(NO_END),
                flow.service(),
                flow.protocol(),
                flow.port(),
                flow.isDenied() ? "denied" : "allowed",
                side(flow.verdict()),
                flow.policies(),
                counts.connections(),
                counts.failed(),
                counts.packets(),
                counts.bytes(),
                flow.firstSeen(),
                flow.lastSeen(),
                flow.gateways().entered().stream().map(this::index).toList(),
                flow.gateways().left().stream().map(this::index).toList(),
                flow.domain(),
                side(flow.remarks().audit()),
                flow.remarks().auditPolicies(),
                flow.remarks().isAnswerExpired());
    }

    /**
     * Parses a report.
     *
     * @throws IOException if it is malformed
     */
    public static FlowReport read(byte[] json) throws IOException {
        Report report = MAPPER.readValue(json, Report.class);
        if (report == null) {
            throw new IOException("the flow report is null");
        }
        List<FlowEnd> ends = report.ends();
        try {
            return new FlowReport(
                    report.from(),
                    report.to(),
                    report.flows().stream().map(row -> flow(row, ends)).toList(),
                    report.hosts(),
                    report.gaps(),
                    report.omitted(),
                    report.lostPackets(),
                    report.inventory().stream().map(ends::get).toList(),
                    report.namespaces());
        } catch (IndexOutOfBoundsException unlisted) {
            throw new IOException(
                    "the flow report refers to an end that it does not list", unlisted);
        }
    }

    private static Flow flow(Row row, List<FlowEnd> ends) {

        return new Flow(
                ends.get(row.source()),
                ends.get(row.destination()),
                Optional.of(row.masqueradedAs()).filter(index -> index != NO_END).map(ends::get),
                row.service(),
                row.protocol(),
                row.port(),
                verdict(row.deniedAt()),
                row.policies(),
                new FlowCounts(row.connections(), row.failed(), row.packets(), row.bytes()),
                row.firstSeen(),
                row.lastSeen(),
                new Gateways(
                        row.enteredGateways().stream().map(ends::get).toList(),
                        row.leftGateways().stream().map(ends::get).toList()),
                row.domain(),
                new FlowRemarks(
                        verdict(row.wouldDenyAt()), row.wouldDenyBy(), row.answerExpired()));
    }
}
