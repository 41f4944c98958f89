package weave.bench.traffic;

/** The passive end of one measurement. It is ready when it is created. */
public interface Responder extends AutoCloseable {
    /** The kinds of responders. */
    enum Kind {
        TCP_SINK,
        TCP_SOURCE,
        UDP_SINK,
        ECHO,
        ACCEPTOR
    }

    /**
     * @param flows the number of TCP streams or UDP flows
     * @param length of the payloads that a UDP sink counts
     * @param mark the first bytes of those payloads
     */
    record Spec(Kind kind, int flows, int length, long mark) {
        public Spec {
            boolean isValid =
                    switch (kind) {
                        case TCP_SINK, TCP_SOURCE -> flows >= 1 && flows <= TcpProbe.STREAMS_MAX;
                        case UDP_SINK ->
                                flows >= 1
                                        && flows <= UdpProbe.FLOWS_MAX
                                        && length >= UdpProbe.LENGTH_MIN
                                        && length <= UdpProbe.LENGTH_MAX;
                        case ECHO, ACCEPTOR -> flows == 1;
                    };
            if (!isValid) {
                throw new IllegalArgumentException("invalid flows or length for " + kind);
            }
        }

        static Spec of(Kind kind) {
            return of(kind, 1);
        }

        static Spec of(Kind kind, int flows) {
            return new Spec(kind, flows, 0, 0);
        }
    }

    /**
     * The bytes or datagrams received so far.
     *
     * @param nanos the receiver's clock, so that the delay of a request does not affect a rate
     */
    record Count(long amount, long nanos) {
        static Count now(long amount) {
            return new Count(amount, System.nanoTime());
        }

        double secondsSince(Count earlier) {
            return (nanos - earlier.nanos) / 1e9;
        }
    }

    /** Starts one on this machine. */
    static Responder start(Endpoint endpoint, Spec spec) {
        return switch (spec.kind) {
            case TCP_SINK -> TcpStreams.listen(endpoint, spec.flows, false);
            case TCP_SOURCE -> TcpStreams.listen(endpoint, spec.flows, true);
            case UDP_SINK -> new UdpSinks(endpoint, spec);
            case ECHO -> new UdpEcho(endpoint);
            case ACCEPTOR -> new ConnectionAcceptor(endpoint);
        };
    }

    default Count count() {
        return Count.now(0);
    }

    @Override
    void close();
}
