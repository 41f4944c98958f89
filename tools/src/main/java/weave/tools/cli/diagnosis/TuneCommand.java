package weave.tools.cli.diagnosis;

import java.io.Console;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import weave.tools.cli.command.CommandException;
import weave.tools.cli.command.ExitStatus;
import weave.tools.cli.command.Subcommand;
import weave.tools.host.Distribution;
import weave.tools.support.HostException;
import weave.tools.support.TerminalText;
import weave.tools.tune.BootUnit;
import weave.tools.tune.Burst;
import weave.tools.tune.Change;
import weave.tools.tune.DaemonFacts;
import weave.tools.tune.HostAccess;
import weave.tools.tune.Inspection;
import weave.tools.tune.InspectionText;
import weave.tools.tune.Reachability;
import weave.tools.tune.Route;
import weave.tools.tune.SavedValues;
import weave.tools.tune.Setting;
import weave.tools.tune.Topic;
import weave.tools.tune.TuneJson;
import weave.tools.tune.Tuner;
import weave.tools.tune.Watchdog;

/** {@code weave tune}. */
@Command(
        name = "tune",
        sortOptions = false,
        description = {
            "Recommends NIC, CPU and weaved settings for this host, and can apply them.",
            "",
            "Without --apply it changes nothing. It never changes an MTU or weaved's flags."
        },
        footer = {
            "",
            "Examples:",
            "  weave tune",
            "  weave tune 192.0.2.2",
            "  weave tune --apply --only=offloads,rings",
            "  weave tune --persist",
            "  weave tune --revert"
        })
final class TuneCommand extends Subcommand {
    private final HostAccess host = HostAccess.local();
    private final BootUnit unit = new BootUnit(host);
    private final Tuner tuner = new Tuner(host, this::print);

    @Parameters(
            paramLabel = "<peer>",
            description =
                    "Hosts whose routes select the NIC. [the daemon's neighbours, or the default"
                            + " route]")
    private List<String> peers = List.of();

    @Option(names = "--interface", paramLabel = "<name>", description = "The NIC to inspect.")
    private String device;

    @Option(
            names = "--only",
            split = ",",
            paramLabel = "<topic>",
            description =
                    "Topics: offloads, queues, rss, rings, irq, governor, buffers, huge-pages, mtu,"
                            + " flags, balance, allowances. [all]")
    private List<String> topics = List.of();

    @Option(names = "--json", description = "Print the facts and the advice as JSON.")
    private boolean json;

    @Option(
            names = "--apply",
            description = "Change the runtime values until the next boot, and record the old ones.")
    private boolean apply;

    @Option(
            names = "--yes",
            description =
                    "Confirm changes that may reset the link. A watchdog reverts them unless the"
                            + " gateway and the peers respond within 60 s.")
    private boolean confirmed;

    @Option(
            names = "--persist",
            description = "Write a systemd unit that sets the applied values at each boot.")
    private boolean persist;

    @Option(names = "--revert", description = "Restore the old values, and remove that unit.")
    private boolean revert;

    /** For the unit. */
    @Option(names = "--apply-saved", hidden = true)
    private boolean applySaved;

    /** For the watchdog's process. */
    @Option(names = "--watchdog", hidden = true)
    private boolean watchdog;

    @Override
    public Integer call() throws IOException {
        boolean isChanging = apply || persist || revert || applySaved || watchdog;
        refuseIf(json && isChanging, "--json only inspects; omit it to change the host");
        refuseIf(confirmed && !apply, "--yes needs --apply");
        refuseIf(
                revert && (apply || persist || device != null || !topics.isEmpty()),
                "--revert restores everything, and takes no other option");
        refuseIf(persist && !apply && !topics.isEmpty(), "--persist saves all applied values");
        Set<Topic> chosen = chosenTopics();
        if (isChanging && !System.getProperty("user.name").equals("root")) {
            throw new CommandException("only root can change these settings; use sudo");
        }
        try {
            if (watchdog) {
                return Watchdog.serve(host, System.in, out()) ? ExitStatus.OK : ExitStatus.FAILED;
            }
            run(chosen);
        } catch (HostException e) {
            throw new CommandException(e.getMessage());
        } finally {
            tuner.failures().forEach(weave::complain);
        }
        return tuner.failures().isEmpty() ? ExitStatus.OK : ExitStatus.FAILED;
    }

    private void run(Set<Topic> chosen) throws IOException {
        if (revert) {
            revert();
        } else if (applySaved) {
            applySaved();
        } else {
            DaemonFacts daemon = daemon();
            List<String> addresses = peers.stream().map(TuneCommand::resolve).toList();
            // Only the advice on MTUs needs probes, and --apply never follows it.
            HostAccess inspected =
                    !apply && chosen.contains(Topic.MTU) ? host : host.withoutProbes();
            Supplier<Inspection> inspect =
                    () ->
                            Inspection.of(inspected, daemon, addresses, Optional.ofNullable(device))
                                    .only(chosen);
            List<String> all = Stream.concat(addresses.stream(), daemon.peers().stream()).toList();
            if (apply) {
                List<Change> earlier = tuner.applied();
                apply(() -> inspect.get().changes(), inspect.get().routes(), all);
                printRemaining(inspect.get(), tuner.applied().equals(earlier));
            }
            if (persist) {
                persist(all);
            }
            if (!apply && !persist) {
                show(inspect.get());
            }
        }
    }

    private void applySaved() throws IOException {
        confirmed = true;
        SavedValues saved = unit.read();
        saved.notes().forEach(this::print);
        apply(saved::changes, List.of(), saved.peers());
        if (!saved.missing().isEmpty()) {
            throw new CommandException(
                    "skipped the saved values of %s, which this host no longer has; %s"
                            .formatted(
                                    String.join(" and ", saved.missing()),
                                    "run weave tune --apply --persist to save new ones"));
        }
    }

    private Set<Topic> chosenTopics() {
        Set<Topic> all = EnumSet.allOf(Topic.class);
        List<String> names = all.stream().map(Topic::toString).toList();
        for (String topic : topics) {
            refuseIf(
                    !names.contains(topic),
                    "--only: want " + String.join(", ", names) + ", got " + topic);
        }
        return all.stream()
                .filter(topic -> topics.isEmpty() || topics.contains(topic.toString()))
                .collect(Collectors.toSet());
    }

    private static String resolve(String peer) {
        try {
            InetAddress address = InetAddress.getByName(peer);
            if (NetworkInterface.getByInetAddress(address) != null) {
                throw new CommandException(peer + " is this host; name the other one");
            }
            return address.getHostAddress();
        } catch (UnknownHostException | SocketException _) {
            throw new CommandException(
                    "cannot resolve " + peer + "; want a hostname or an address");
        }
    }

    private DaemonFacts daemon() {
        try {
            return DaemonFacts.of(weave.client().report().body(), host);
        } catch (IOException _) {
            return DaemonFacts.ABSENT;
        }
    }

    private void show(Inspection inspection) {
        if (json) {
            out().println(TuneJson.pretty(inspection));
            return;
        }
        InspectionText.lines(inspection).forEach(this::print);
        print("");
        if (!tuner.watchdogVerdict().isEmpty()) {
            print("Note: " + tuner.watchdogVerdict() + ".");
        }
        if (!tuner.applied().isEmpty()) {
            print("Applied values are in effect; weave tune --revert restores the old ones.");
        }
        print(
                inspection.advice().isEmpty()
                        ? "There is nothing to recommend."
                        : "Nothing was changed. weave-bench hosts measures the effect of a"
                                + " change.");
    }

    /**
     * @param changes read again after a link reset, which may add queues and interrupts
     */
    private void apply(Supplier<List<Change>> changes, List<Route> routes, List<String> addresses)
            throws IOException {
        List<Change> resetting = tuner.pending(changes.get(), true);
        if (!resetting.isEmpty() && isConfirmed(resetting)) {
            applyGuarded(resetting, routes, addresses);
        }
        // The offloads of a bond or VLAN reset no link, but may break traffic as well.
        List<Change> offloads =
                tuner.pending(changes.get(), false).stream()
                        .filter(change -> change.setting().kind() == Setting.Kind.FEATURE)
                        .toList();
        if (!offloads.isEmpty()) {
            applyGuarded(offloads, routes, addresses);
        }
        tuner.apply(
                tuner.pending(changes.get(), false).stream()
                        .filter(change -> change.setting().kind() != Setting.Kind.FEATURE)
                        .toList());
    }

    private void applyGuarded(List<Change> changes, List<Route> routes, List<String> addresses)
            throws IOException {
        List<String> responding = Reachability.responding(host, routes, addresses);
        List<Burst> bursts = Burst.passing(responding);
        String tested = bursts.isEmpty() ? "" : ". It also tests " + Burst.text(bursts);
        print(
                "A watchdog reverts the next changes unless %s within %d s%s."
                        .formatted(
                                responding.isEmpty()
                                        ? "the carrier is back"
                                        : "it hears from " + String.join(", ", responding),
                                Watchdog.TIMEOUT.toSeconds(),
                                responding.isEmpty()
                                        ? "; no gateway or peer responds now"
                                        : tested));
        if (!Watchdog.applyGuarded(program(), host, tuner, changes, responding, bursts)) {
            String verdict = tuner.watchdogVerdict();
            throw new CommandException(
                    verdict.isEmpty() ? "the watchdog failed; run weave tune --revert" : verdict);
        }
    }

    private boolean isConfirmed(List<Change> changes) {
        if (confirmed) {
            return true;
        }
        String nics = String.join(" and ", Change.devices(changes));
        Console console = System.console();
        if (console == null) {
            weave.complain("skipped the changes that may reset " + nics + ": confirm with --yes");
            return false;
        }
        String answer =
                console.readLine(
                        "Some changes may take %s down for a few seconds. Make them? [y/N] ", nics);
        return answer != null && answer.strip().matches("(?i)y|yes");
    }

    private void printRemaining(Inspection inspection, boolean isUnchanged) {
        inspection.advice().stream()
                .filter(advice -> !advice.obstacle().isEmpty())
                .forEach(advice ->
                        print(
                                "Skipped "
                                        + advice.topic()
                                        + ", because "
                                        + advice.obstacle()
                                        + "."));
        print(
                isUnchanged
                        ? "Nothing was changed."
                        : "weave tune --revert restores the old values; --persist keeps the new"
                                + " ones after a reboot.");
    }

    private void persist(List<String> addresses) throws IOException {
        List<Change> applied = tuner.appliedToSave();
        if (applied.isEmpty()) {
            throw new CommandException("no value is applied; run weave tune --apply first");
        }
        unit.write(program(), applied, addresses);
        print("Wrote and enabled " + BootUnit.UNIT + ".");
    }

    private void revert() {
        Tuner.Outcome outcome = tuner.revert();
        if (unit.remove()) {
            print("Removed " + BootUnit.UNIT + " and its values.");
        }
        if (tuner.failures().isEmpty()) {
            print(outcome.text());
        }
    }

    private static Path program() throws IOException {
        return Distribution.home().resolve("bin/weave");
    }

    private void print(String line) {
        out().println(TerminalText.oneLine(line));
        out().flush();
    }
}
