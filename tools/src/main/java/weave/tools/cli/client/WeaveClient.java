package weave.tools.cli.client;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import weave.tools.flows.model.FlowQuery;
import weave.tools.support.http.BareHttp.Reply;
import weave.tools.support.http.HttpAddress;

/** Asks a running daemon. Every question throws an {@link IOException} if nobody answers. */
public final class WeaveClient {
    /** Where a daemon listens unless told otherwise. */
    public static final String ADDRESS_DEFAULT = "127.0.0.1:6784";

    /** For an answer that may take as long as it takes. */
    public static final Duration FOR_EVER = Duration.ofDays(365);

    static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final DaemonHttp http;

    public WeaveClient(HttpAddress address) {
        this(address, TIMEOUT);
    }

    /**
     * @param timeout for an answer
     */
    public WeaveClient(HttpAddress address, Duration timeout) {
        http = new DaemonHttp(address, timeout);
    }

    /**
     * A status page.
     *
     * @param page {@code connections}, {@code peers}, {@code targets}, {@code dns}, or empty for
     *     the overview
     * @throws IOException if nobody answers; the message is one line
     */
    public Reply status(String page) throws IOException {
        return http.get(page.isEmpty() ? "/status" : "/status/" + page);
    }

    /**
     * The report, by a template.
     *
     * @param template in the syntax of Go's text/template
     */
    public Reply report(String template) throws IOException {
        return http.get("/report" + new Form().add("format", template).query());
    }

    /**
     * One echo request over the way of frames.
     *
     * @param size bytes that the frame carries
     */
    public Reply ping(String peer, int size, int timeoutMillis) throws IOException {
        Form form = new Form().add("peer", peer).add("size", size).add("timeout", timeoutMillis);
        return http.post("/ping", form);
    }

    /** The hosts as policies see them, as JSON. */
    public Reply policyHosts() throws IOException {
        return http.get("/policy/hosts");
    }

    /** The flows of all hosts, as JSON. */
    public Reply flows(FlowQuery query) throws IOException {
        return http.get(query.target());
    }

    /** The hops of frames between two places. */
    public Reply trace(String from, String to) throws IOException {
        return http.get("/trace" + new Form().add("from", from).add("to", to).query());
    }

    /**
     * What a browser is given.
     *
     * @param path of a file of the live page
     */
    public Reply file(String path) throws IOException {
        return http.get(path);
    }

    /** Which peer depends on which password. */
    public Reply passwords() throws IOException {
        return http.get("/password");
    }

    /** Who may talk to whom on this host. */
    public Reply policies() throws IOException {
        return http.get("/policy");
    }

    /** Whether a connection passes, and why; without a port, which ones do. */
    public Reply explainPolicy(String from, String to, String port) throws IOException {
        return http.get(explainTarget(from, to, port, /* isJson= */ false));
    }

    static String explainTarget(String from, String to, String port, boolean isJson) {
        Form form = new Form().add("from", from).add("to", to).flag("json", isJson);
        return "/policy/explain" + (port.isEmpty() ? form : form.add("port", port)).query();
    }

    /**
     * Takes lines of what policies block, as events, as long as the daemon runs.
     *
     * @return the status of its answer
     */
    public int followPolicyLog(Consumer<String> lines) throws IOException {
        return http.follow("/policy/log", lines);
    }

    /** Where the proxy in front of Docker listens, an address a line. */
    public Reply proxyAddresses() throws IOException {
        return http.get("/proxyaddrs");
    }

    /** What monitoring systems read. */
    public Reply metrics() throws IOException {
        return http.get("/metrics");
    }

    /** The same of containers. */
    public Reply containerMetrics() throws IOException {
        return http.get("/metrics/containers");
    }

    /** The report, in JSON. */
    public Reply report() throws IOException {
        return http.get("/report");
    }

    /** Connects the daemon to peers, forgetting all others if {@code replace}. */
    public Reply connect(List<String> peers, boolean replace) throws IOException {
        return http.post("/connect", new Form().all("peer", peers).flag("replace", replace));
    }

    /** Lets the daemon connect to these peers no more. */
    public Reply forget(List<String> peers) throws IOException {
        return http.post("/forget", new Form().all("peer", peers));
    }

    /** Waits until addresses can be handed out. */
    public Reply prime() throws IOException {
        return http.get("/ring");
    }

    /** Has the daemon take over the addresses of a peer that is gone for good, if it knows it. */
    public Reply removePeer(String peer, boolean force) throws IOException {
        String query = new Form().flag("strict", true).flag("force", force).query();
        return http.exchange("DELETE", "/peer/" + Form.encoded(peer) + query, "");
    }

    /** Where peers contradict each other about addresses. */
    public Reply checkIpam() throws IOException {
        return http.get("/ipam/check");
    }

    /** Mends that, or only tells how. */
    public Reply repairIpam(boolean dryRun) throws IOException {
        return http.post("/ipam/repair", new Form().add("dry-run", dryRun));
    }

    /**
     * Gives a container addresses; the answer lists them.
     *
     * @param switches of {@code POST /attach} that are to be on
     * @param names of it: one or none
     * @param hosts entries for its {@code /etc/hosts}
     */
    public Reply attach(
            String container,
            List<String> addresses,
            List<String> switches,
            List<String> names,
            List<String> hosts)
            throws IOException {
        Form form =
                new Form()
                        .add("container", container)
                        .all("address", addresses)
                        .all("fqdn", names)
                        .all("add-host", hosts);
        switches.forEach(name -> form.flag(name, true));
        return http.post("/attach", form);
    }

    /** Takes addresses away from a container, all of them if none is named. */
    public Reply detach(String container, List<String> addresses) throws IOException {
        Form form = new Form().add("container", container).all("address", addresses);
        return http.post("/detach", form);
    }

    /** Who is attached to the bridge: these containers, or everyone. */
    public Reply attached(List<String> containers) throws IOException {
        return http.get("/ps" + new Form().all("container", containers).query());
    }

    /**
     * Gives the host addresses on the bridge.
     *
     * @param names of them: one or none
     */
    public Reply expose(List<String> addresses, boolean masquerade, List<String> names)
            throws IOException {
        Form form =
                new Form()
                        .all("address", addresses)
                        .flag("skipNAT", !masquerade)
                        .all("fqdn", names);
        return http.post("/expose", form);
    }

    /** Takes the host's addresses on the bridge away, all of them if none is named. */
    public Reply hide(List<String> addresses) throws IOException {
        return http.post("/hide", new Form().all("address", addresses));
    }

    /** Has the daemon serve container runtimes from now on. */
    public Reply startCni() throws IOException {
        return http.post("/cni", new Form());
    }

    /** Has the daemon leave the mesh for good and hand its addresses to another peer. */
    public Reply leave() throws IOException {
        return http.exchange("DELETE", "/peer", "");
    }

    /** Ends the daemon; with {@code reset} it removes everything that it made on the host. */
    public Reply stop(boolean reset) throws IOException {
        return http.post("/stop", new Form().flag("reset", reset));
    }
}
