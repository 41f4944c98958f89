package weave.tools.flows;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import weave.tools.flows.model.Flow;
import weave.tools.flows.model.FlowJson;
import weave.tools.flows.model.FlowReport;

/**
 * One host's response to a flow query, and its encoding between peers.
 *
 * @param outbound as the sources' ports have counted them
 * @param inbound as the destinations' ports have
 * @param context inbound flows outside the filter that may show that a matching outbound flow was
 *     denied
 */
record HostFlows(
        long from,
        long to,
        List<Flow> outbound,
        List<Flow> inbound,
        List<Flow> context,
        long omitted,
        long lostPackets) {
    private static final int PART_BYTES_MAX = 16 << 20;

    byte[] encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (var out = new DataOutputStream(new DeflaterOutputStream(bytes))) {
            for (List<Flow> part : List.of(outbound, inbound, context)) {
                byte[] json =
                        FlowJson.write(
                                new FlowReport(
                                        from,
                                        to,
                                        part,
                                        1,
                                        List.of(),
                                        omitted,
                                        lostPackets,
                                        List.of(),
                                        Map.of()));
                out.writeInt(json.length);
                out.write(json);
            }
        } catch (IOException impossible) {
            throw new AssertionError(impossible);
        }
        return bytes.toByteArray();
    }

    /**
     * Parses a peer's response.
     *
     * @param askedAt when the query began; times are shifted to it, because the peer's clock may
     *     differ
     * @throws IOException if it is malformed
     */
    static HostFlows decode(byte[] bytes, long askedAt) throws IOException {
        try (var in =
                new DataInputStream(new InflaterInputStream(new ByteArrayInputStream(bytes)))) {
            FlowReport first = part(in);
            long shift = askedAt - first.to();
            return new HostFlows(
                    first.from() + shift,
                    askedAt,
                    shifted(first, shift),
                    shifted(part(in), shift),
                    shifted(part(in), shift),
                    first.omitted(),
                    first.lostPackets());
        }
    }

    private static FlowReport part(DataInputStream in) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > PART_BYTES_MAX) {
            throw new IOException("a part of " + length + " bytes exceeds the limit");
        }
        return FlowJson.read(in.readNBytes(length));
    }

    private static List<Flow> shifted(FlowReport report, long shift) {
        return report.flows().stream()
                .map(flow ->
                        flow.withCounts(
                                flow.counts(), flow.firstSeen() + shift, flow.lastSeen() + shift))
                .toList();
    }
}
