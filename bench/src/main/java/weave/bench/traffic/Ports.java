package weave.bench.traffic;

/** The range of TCP and UDP ports that a benchmark uses, and the purpose of each. */
public record Ports(int first) {
    public static final int COUNT = 100;
    public static final int DEFAULT_FIRST = 6680;

    /** The number of ports that new connections go to. */
    static final int CONNECTIONS = 64;

    /** The number of temporary daemons; each needs two ports. */
    public static final int DAEMONS = 15;

    /** For benchmarks in namespaces of their own. */
    static final Ports LOCAL = new Ports(7100);

    public int last() {
        return first + COUNT - 1;
    }

    public int control() {
        return first;
    }

    int stream() {
        return first + 1;
    }

    /** Further flows use the ports that {@link #connection} uses with TCP. */
    int datagrams(int flow, boolean isResponder) {
        return flow == 0 ? first + (isResponder ? 2 : 3) : connection(flow);
    }

    int echo(boolean isResponder) {
        return first + (isResponder ? 4 : 5);
    }

    int connection(int index) {
        return first + 6 + index;
    }

    public int daemon(int index) {
        return connection(CONNECTIONS) + 2 * index;
    }

    @Override
    public String toString() {
        return first + "-" + last();
    }
}
