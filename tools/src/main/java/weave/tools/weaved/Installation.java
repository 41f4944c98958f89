package weave.tools.weaved;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import weave.tools.daemon.StartRefusal;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.config.ServiceRecord;
import weave.tools.daemon.config.UsageException;
import weave.tools.daemon.config.WrittenArguments;

/** The installed service's configuration, as far as the user of {@code weave} can read it. */
public final class Installation {
    /** The file that the systemd unit passes to the daemon. */
    public static final Path FILE = Path.of("/etc/weave/weaved.conf");

    /** Names another file; empty to ignore the installation. */
    public static final String VARIABLE = "WEAVE_CONFIG";

    private static final Path UNIT = Path.of("/etc/systemd/system/weaved.service");

    /** Lines of a unit that can configure the daemon outside the file. */
    private static final Pattern UNIT_SETTING =
            Pattern.compile(
                    "(?m)^\\h*(EnvironmentFile\\h*=\\h*\\S|Environment\\h*=.*WEAVE_PASSWORD"
                            + "|ExecStart\\h*=\\h*(?!\\S*weaved( --handover)?"
                            + " @/etc/weave/weaved.conf\\h*$)\\S)");

    private static final Installation NONE = new Installation(null, null, null);

    private final Path file;
    private final ServiceRecord service;
    private final Path unit;

    private Installation(Path file, ServiceRecord service, Path unit) {
        this.file = file;
        this.service = service;
        this.unit = unit;
    }

    /** The installation of this host, or the file that {@value #VARIABLE} names. */
    public static Installation of(Map<String, String> environment) {
        String chosen = environment.get(VARIABLE);
        if (chosen == null || Path.of(chosen).equals(FILE)) {
            return at(FILE, ServiceRecord.FILE, UNIT);
        }
        return chosen.isBlank()
                ? NONE
                : new Installation(Path.of(chosen).toAbsolutePath(), null, null);
    }

    static Installation at(Path file, Path record, Path unit) {
        // A file in a directory that we cannot search counts as present.
        if (Files.notExists(file)) {
            return NONE;
        }
        ServiceRecord service = ServiceRecord.read(record).orElse(null);
        if (service == null || service.isInOurNamespace()) {
            return new Installation(file, service, unit);
        }
        // Another network namespace is another host, even if it shares /etc and /run.
        return service.isRunning() ? NONE : new Installation(file, null, unit);
    }

    /** The configuration file; empty if nothing is installed. */
    public Optional<Path> file() {
        return Optional.ofNullable(file);
    }

    /** The command that starts the daemon with this configuration. */
    public String startCommand() {
        if (file == null) {
            return "weave launch <peer>...";
        }
        if (unit == null) {
            return "weave launch";
        }
        return (Files.isReadable(file) ? "" : "sudo ") + "systemctl start weaved";
    }

    /** Why the daemon with this configuration refused its last start, if it has recorded that. */
    public Optional<String> startRefusal() {
        return new StartRefusal(value("--db-prefix").orElse(NodeConfig.DATABASE_PREFIX_DEFAULT))
                .read();
    }

    /** The API's address: that of the running service, else the configured one. */
    public Optional<String> address() {
        if (service != null && (service.isRunning() || !Files.isReadable(file))) {
            return Optional.of(service.address());
        }
        return value("--http-addr").or(() -> value("--control-socket"));
    }

    /** The last value of a flag with these names; empty if it is blank or cannot be read. */
    public Optional<String> value(String... names) {
        return WrittenArguments.lastValue(arguments(), names).filter(value -> !value.isBlank());
    }

    /** The file's arguments; none if it is unreadable or malformed, which the daemon reports. */
    public List<String> arguments() {
        return written().map(WrittenArguments::texts).orElse(List.of());
    }

    /** Everything in the file that is, or may have been meant as, a password. */
    public List<String> secrets() {
        return written().map(SecretSyntax::suspectedSecrets).orElse(List.of());
    }

    /** A local systemd unit or drop-in that gives the daemon settings which the file lacks. */
    public Optional<Path> unitOverride() {
        if (unit == null) {
            return Optional.empty();
        }
        List<Path> files = new ArrayList<>(List.of(unit));
        try (Stream<Path> dropIns = Files.list(Path.of(unit + ".d"))) {
            dropIns.filter(path -> path.toString().endsWith(".conf")).sorted().forEach(files::add);
        } catch (IOException _) {
            // There are no drop-ins.
        }
        return files.stream().filter(Installation::configuresDaemon).findFirst();
    }

    private Optional<WrittenArguments> written() {
        try {
            return file().filter(Files::isReadable).map(path -> WrittenArguments.read("@" + path));
        } catch (UsageException _) {
            return Optional.empty();
        }
    }

    private static boolean configuresDaemon(Path unitFile) {
        try {
            String text = Files.readString(unitFile, StandardCharsets.ISO_8859_1);
            return UNIT_SETTING.matcher(text).find();
        } catch (IOException _) {
            return false;
        }
    }
}
