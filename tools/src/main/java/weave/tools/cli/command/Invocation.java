package weave.tools.cli.command;

import java.io.PrintWriter;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import weave.gossip.mesh.MeshConfig;
import weave.gossip.text.PlainText;
import weave.tools.cli.client.NameClient;
import weave.tools.cli.client.ReportClient;
import weave.tools.cli.client.WeaveClient;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.config.WrittenArguments;
import weave.tools.support.http.BareHttp;
import weave.tools.support.http.HttpAddress;
import weave.tools.weaved.Installation;

/** One run of {@code weave}, as its commands see it: the environment, the daemon and the output. */
public abstract class Invocation {
    protected static final String HTTP_ADDRESS = "--http-addr";

    private final Map<String, String> environment;
    private final Installation installation;
    protected WrittenArguments written = WrittenArguments.read();

    @Spec protected CommandSpec spec;

    @Option(
            names = HTTP_ADDRESS,
            paramLabel = "<address>",
            description =
                    "Address of the daemon's HTTP API: host:port or the path of a unix socket."
                            + " [WEAVE_HTTP_ADDR, the address in /etc/weave/weaved.conf, or"
                            + " 127.0.0.1:6784]")
    private String httpAddress;

    protected Invocation(Map<String, String> environment) {
        this.environment = environment;
        this.installation = Installation.of(environment);
    }

    public WeaveClient client() {
        return new WeaveClient(address());
    }

    public Map<String, String> environment() {
        return environment;
    }

    /** A variable of the environment; empty if it is not set. */
    public String variable(String name) {
        return environment.getOrDefault(name, "");
    }

    /** One that waits as long as it takes. */
    WeaveClient patientClient() {
        return new WeaveClient(address(), WeaveClient.FOR_EVER);
    }

    /** Asks for parts of the report. */
    public ReportClient report() {
        return new ReportClient(client());
    }

    public NameClient names() {
        return new NameClient(address());
    }

    /**
     * Prints the daemon's answer: to stdout if it is one, else to stderr.
     *
     * @return the exit status
     */
    public int print(BareHttp.Reply reply) {
        if (!reply.isSuccess()) {
            return complain(new CommandException(reply));
        }
        String body = reply.body();
        String whole = body.isEmpty() || body.endsWith("\n") ? body : body + "\n";
        spec.commandLine().getOut().print(whole);
        return ExitStatus.OK;
    }

    protected int complain(CommandException failure) {
        complain(failure.getMessage());
        return failure.status;
    }

    /** Says lines on stderr. */
    public void complain(String lines) {
        PrintWriter err = spec.commandLine().getErr();
        lines.lines().forEach(line -> err.println("weave: " + line));
        err.flush();
    }

    /** That nobody answers, why, and what to do. */
    public String absence(String reason) {
        Optional<String> refusal = installation.startRefusal().filter(_ -> isInstalledDaemon());
        if (refusal.isPresent()) {
            return "weaved is not running; its last start failed: " + refusal.get();
        }
        return "cannot reach weaved at "
                + address()
                + " ("
                + oneLine(reason)
                + "); start it with: "
                + installation.startCommand()
                + ", or set its address with --http-addr or WEAVE_HTTP_ADDR";
    }

    public Installation installation() {
        return installation;
    }

    /** The command line, with the origin of each argument. */
    public WrittenArguments written() {
        return written;
    }

    /** The value of a flag in the installed configuration, unless another daemon is addressed. */
    public Optional<String> configured(String... names) {
        return isInstalledDaemon() ? installation.value(names) : Optional.empty();
    }

    public boolean isInstalledDaemon() {
        return chosenAddress().map(installedAddress()::equals).orElse(true);
    }

    /** The bridge of the addressed daemon, for commands that work while it is stopped. */
    public String configuredBridge() {
        return configured("--interface", "--weave-bridge").orElse(NodeConfig.BRIDGE_DEFAULT);
    }

    /** The addressed daemon's mesh port. */
    public int configuredPort() {
        return configured("--port", "-port")
                .filter(text -> text.matches("[0-9]{1,5}"))
                .map(Integer::valueOf)
                .orElse(MeshConfig.PORT_DEFAULT);
    }

    /** The addressed daemon's {@code --db-prefix}. */
    public String configuredDatabasePrefix() {
        return configured("--db-prefix").orElse(NodeConfig.DATABASE_PREFIX_DEFAULT);
    }

    /** The address given by flag or variable. */
    public Optional<String> chosenAddress() {
        String variable = PlainText.value(variable("WEAVE_HTTP_ADDR"));
        return Optional.ofNullable(httpAddress)
                .or(() -> Optional.of(variable).filter(text -> !text.isBlank()));
    }

    private String installedAddress() {
        return installation.address().orElse(WeaveClient.ADDRESS_DEFAULT);
    }

    public HttpAddress address() {
        return address(chosenAddress().orElseGet(this::installedAddress));
    }

    public HttpAddress address(String text) {
        try {
            HttpAddress address = HttpAddress.parse(text);
            if (!(address instanceof HttpAddress.Off)) {
                return address;
            }
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), "--http-addr: " + e.getMessage());
        }
        throw new ParameterException(
                spec.commandLine(), "--http-addr: want host:port or the path of a unix socket");
    }

    protected static String oneLine(String text) {
        return String.valueOf(text).replaceAll("\\s*[\r\n]+\\s*", " ");
    }
}
