package weave.bench.traffic;

import java.util.ArrayList;
import java.util.List;

/** Counts the datagrams of several flows, with a socket and a thread for each. */
final class UdpSinks implements Responder {
    private final List<UdpSink> sinks = new ArrayList<>();

    UdpSinks(Endpoint endpoint, Spec spec) {
        try {
            for (int flow = 0; flow < spec.flows(); flow++) {
                sinks.add(new UdpSink(endpoint, flow, spec.length(), spec.mark()));
            }
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Its clock is that of the flow that has run longest. */
    @Override
    public Count count() {
        List<Count> counts = sinks.stream().map(UdpSink::count).toList();
        return new Count(
                counts.stream().mapToLong(Count::amount).sum(),
                counts.stream().mapToLong(Count::nanos).max().orElseThrow());
    }

    @Override
    public void close() {
        sinks.forEach(UdpSink::stop);
        sinks.forEach(UdpSink::close);
    }
}
