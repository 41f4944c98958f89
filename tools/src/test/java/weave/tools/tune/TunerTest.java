package weave.tools.tune;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.tools.daemon.config.ServiceRecord;
import weave.tools.support.HostException;

class TunerTest {
    private static final String GOVERNOR = Machine.governorFile("policy0");
    private static final String AFFINITY = "/proc/irq/100/smp_affinity_list";
    private static final String GATEWAY = "192.0.2.254";
    private static final Change CHANNELS =
            new Change(new Setting(Setting.Kind.CHANNELS, "eth0", "combined"), "4");

    private final List<String> lines = new ArrayList<>();
    private ConstructedHost host;
    private Tuner tuner;

    @BeforeEach
    void construct(@TempDir Path root) {
        host = new ConstructedHost(root, 2);
        host.governor("powersave");
        tuner = new Tuner(host.access, lines::add);
    }

    private static List<Change> governor(String name) {
        return List.of(new Change(Setting.file("", GOVERNOR), name));
    }

    private boolean watch(List<Change> restore, UnaryOperator<List<String>> silent) {
        return watch(restore, silent, _ -> true);
    }

    private boolean watch(
            List<Change> restore, UnaryOperator<List<String>> silent, Predicate<Burst> passes) {
        Watchdog.Order order =
                new Watchdog.Order(
                        restore,
                        List.of(GATEWAY),
                        List.of("eth0"),
                        List.of(new Burst(GATEWAY, Burst.Kind.TCP, 1500)),
                        InterfaceIdentity.of(host.access, "eth0").stream().toList());
        return Watchdog.watch(host.access, order, silent, passes, Duration.ZERO, Duration.ZERO);
    }

    /** Its driver resets an affinity when the channels change. */
    private Tuner restartingTuner() {
        HostAccess access = host.access;
        HostAccess.Programs programs =
                command -> {
                    if (!command.contains("-L")) {
                        return access.programs().run(command);
                    }
                    host.channels(Integer.parseInt(command.getLast()), 4);
                    host.write(AFFINITY, "3");
                    return "";
                };
        return new Tuner(
                new HostAccess(
                        access.root(),
                        programs,
                        access.uplinks(),
                        access.zeroCopy(),
                        access.multiBuffer(),
                        access.bigTcp(),
                        access.probe()),
                lines::add);
    }

    private void rename(String from, String to) throws IOException {
        Files.move(host.access.path(Nic.folder(from)), host.access.path(Nic.folder(to)));
    }

    private static Change rps(String nic, String mask) {
        return new Change(Setting.file(nic, Nic.rpsFile(nic)), mask);
    }

    private void nameInterrupt(String name) {
        host.write("/proc/interrupts", " 100:  0  0  IR-PCI-MSI 1-edge  " + name);
    }

    private void hardware(String nic, String driver, String address) {
        host.write(Nic.folder(nic) + "device/numa_node", "0");
        host.outputs.put("ethtool -i " + nic, "driver: " + driver + "\nbus-info: 0000:81:00.0");
        host.outputs.put("ethtool -P " + nic, "Permanent address: " + address);
    }

    private BootUnit persist(Change... changes) {
        host.write("/etc/systemd/system/other.service", "");
        BootUnit unit = new BootUnit(host.access);
        unit.write(Path.of("/usr/bin/weave"), List.of(changes), List.of());
        return unit;
    }

    @Test
    void shouldRestoreTheFirstValuesWhenAppliedTwice() {
        tuner.apply(host.inspect(DaemonFacts.ABSENT).changes());
        assertEquals("16", host.access.read(AFFINITY));
        assertEquals(List.of(), host.inspect(DaemonFacts.ABSENT).changes());
        tuner.apply(governor("schedutil"));

        new Tuner(host.access, _ -> {}).revert();

        assertEquals("powersave", host.access.read(GOVERNOR));
        assertEquals("0-63", host.access.read(AFFINITY));
        assertEquals(List.of(), host.access.list("/run/weave", ".*json"));
    }

    @Test
    void shouldRestoreAffinitiesAndKeepTheRecordWhenADriverRestartsAndThenRefuses() {
        restartingTuner().apply(List.of(CHANNELS));

        tuner.revert();

        assertEquals("0-63", host.access.read(AFFINITY));
        assertEquals(
                List.of("ethtool -L eth0 combined 2: Operation not supported"), tuner.failures());
        assertEquals(List.of(CHANNELS), tuner.applied());
    }

    @Test
    void shouldRevertOnlyTheGuardedChangesWhenAnAddressStaysSilent() {
        tuner.apply(governor("performance"));
        List<Change> old = tuner.affected(governor("schedutil"));
        tuner.apply(governor("schedutil"));

        assertTrue(watch(old, _ -> List.of()));
        assertEquals("schedutil", host.access.read(GOVERNOR));
        assertFalse(watch(old, addresses -> addresses));

        assertEquals("performance", host.access.read(GOVERNOR));
        assertEquals(governor("performance"), tuner.applied());
        assertTrue(tuner.watchdogVerdict().contains("no response from 192.0.2.254"));
        tuner.revert();
        assertEquals("powersave", host.access.read(GOVERNOR));
    }

    @Test
    void shouldRevertWhenTheCarrierStaysDown() {
        List<Change> old = tuner.affected(governor("performance"));
        tuner.apply(governor("performance"));
        host.write("/sys/class/net/eth0/carrier", "0");

        assertFalse(watch(old, _ -> List.of()));

        assertEquals(List.of(), tuner.applied());
    }

    @Test
    void shouldRevertWhenPingsPassAndFullSizeTrafficDoesNot() {
        List<Change> old = tuner.affected(governor("performance"));
        tuner.apply(governor("performance"));

        assertFalse(watch(old, _ -> List.of(), _ -> false));

        assertEquals("powersave", host.access.read(GOVERNOR));
        assertTrue(tuner.watchdogVerdict().contains(GATEWAY + " to full-size TCP"));
    }

    @Test
    void shouldKeepAndNameALaterValueWhenRevertingOrPersisting() {
        tuner.apply(governor("performance"));
        host.write(GOVERNOR, "schedutil");
        lines.clear();

        assertEquals(List.of(), tuner.appliedToSave());
        assertEquals(Tuner.Outcome.NOTHING_LEFT, tuner.revert());

        String later = GOVERNOR + ", which was set to schedutil after --apply.";
        assertEquals(List.of("Left out " + later, "Kept " + later), lines);
        assertEquals("schedutil", host.access.read(GOVERNOR));
        assertEquals(List.of(), host.access.list("/run/weave", ".*json"));
    }

    @Test
    void shouldRestoreTheOperatorsValueWhenASecondApplyReplacedIt() {
        tuner.apply(governor("performance"));
        host.write(GOVERNOR, "schedutil");
        tuner.apply(governor("performance"));

        assertEquals(Tuner.Outcome.RESTORED, tuner.revert());

        assertEquals("schedutil", host.access.read(GOVERNOR));
    }

    @Test
    void shouldKeepALaterAffinityWhenRestoringTheChannelsResetsIt() {
        Tuner restarting = restartingTuner();
        restarting.apply(List.of(CHANNELS));
        host.write(AFFINITY, "7");

        assertEquals(Tuner.Outcome.PARTLY_RESTORED, restarting.revert());

        assertEquals(Optional.of("2"), CHANNELS.setting().read(host.access));
        assertEquals("7", host.access.read(AFFINITY));
    }

    @Test
    void shouldFollowARenameAndKeepALaterValueWhenTheWatchdogReverts() {
        List<Change> changes = Change.with(governor("performance"), List.of(rps("eth0", "f")));
        List<Change> old = tuner.affected(changes);
        tuner.apply(changes);

        assertFalse(
                watch(
                        old,
                        addresses -> {
                            host.write(GOVERNOR, "schedutil");
                            assertDoesNotThrow(() -> rename("eth0", "lan0"));
                            return addresses;
                        }));

        assertEquals("00000000,00000000", host.access.read(Nic.rpsFile("lan0")));
        assertEquals("schedutil", host.access.read(GOVERNOR));
        assertTrue(tuner.watchdogVerdict().contains("set to schedutil"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"i40e-eth0-TxRx-0", "i40e-lan0-TxRx-0"})
    void shouldRestorePathsAndInterruptsWhenTheInterfaceWasRenamed(String interrupt)
            throws IOException {
        nameInterrupt("i40e-eth0-TxRx-0");
        Setting irq = new Setting(Setting.Kind.IRQ, "eth0", "i40e-eth0-TxRx-0");
        tuner.apply(List.of(new Change(irq, "16"), rps("eth0", "f")));
        rename("eth0", "lan0");
        nameInterrupt(interrupt);
        host.write(Nic.rpsFile("eth0"), "f");

        assertEquals(List.of("lan0"), Change.devices(tuner.appliedToSave()));
        assertEquals(Tuner.Outcome.RESTORED, tuner.revert());

        assertEquals("0-63", host.access.read(AFFINITY));
        assertEquals("00000000,00000000", host.access.read(Nic.rpsFile("lan0")));
        assertEquals("f", host.access.read(Nic.rpsFile("eth0")));
        assertEquals(List.of(), host.access.list("/run/weave", ".*json"));
    }

    @Test
    void shouldRestoreWhenTheReleaseWroteTheJournal() {
        String change = "{\"setting\": {\"kind\": \"%s\", \"device\": \"%s\", \"key\": \"%s\"},";
        String rps = change.formatted("FILE", "eth0", Nic.rpsFile("eth0"));
        String gone = change.formatted("FEATURE", "eth1", "rx-gro");
        host.write(
                "/run/weave/tune@" + ServiceRecord.namespaceOf("self") + ".json",
                """
                {"original": [%1$s "value": "0"}, %2$s "value": "off"}],
                 "applied": [%1$s "value": "f0"}, %2$s "value": "on"}], "watchdog": ""}
                """
                        .formatted(rps, gone));
        host.write(Nic.rpsFile("eth0"), "00000000,000000f0");

        assertEquals(Tuner.Outcome.RESTORED, tuner.revert());

        assertEquals("0", host.access.read(Nic.rpsFile("eth0")));
        assertTrue(lines.getFirst().endsWith("They were: ethtool -K eth1 rx-gro off"));
        assertEquals(List.of(), tuner.failures());
    }

    @Test
    void shouldFindTheNicByItsAddressWhenItBootsWithAnotherName() throws IOException {
        hardware("eth0", "mlx5_core", "00:00:5e:00:53:01");
        BootUnit unit = persist(rps("eth0", "f"));
        rename("eth0", "eth1");
        hardware("eth1", "mlx5_core", "00:00:5e:00:53:01");
        hardware("eth0", "hv_netvsc", "00:00:5e:00:53:01");

        assertEquals(List.of(rps("eth1", "f")), unit.read().changes());

        hardware("eth1", "mlx5_core", "00:00:5e:00:53:02");
        hardware("eth0", "mlx5_core", "00:00:5e:00:53:03");

        assertEquals(List.of(), unit.read().changes());
        assertEquals(List.of("eth0"), unit.read().missing());
    }

    @Test
    void shouldKeepALargerSizeWhenTheHostBootsWithOne() {
        Change buffer = new Change(Setting.sysctl(Machine.TCP_RMEM), "4096 131072 33554432");
        BootUnit unit = persist(buffer);
        assertEquals(List.of(buffer), unit.read().changes());

        host.write("/proc/sys/net/ipv4/tcp_rmem", "4096 131072 67108864");

        assertEquals(List.of(), unit.read().changes());
        assertTrue(unit.read().notes().getFirst().contains("67108864"));
    }

    @Test
    void shouldGoByTheNameWhenTheReleaseSavedTheValues() {
        host.write(
                "/etc/weave/tune.json",
                """
                {"peers": [], "changes": [{"value": "4",
                  "setting": {"kind": "CHANNELS", "device": "eth0", "key": "combined"}}]}
                """);

        assertEquals(List.of(CHANNELS), new BootUnit(host.access).read().changes());
    }

    @Test
    void shouldNameTheFileWhenSavedValuesAreDamaged() {
        String outsideSysfs =
                """
                {"peers": [], "changes": [{"value": "x",
                  "setting": {"kind": "FILE", "device": "", "key": "/sys/../etc/passwd"}}]}
                """;
        for (String text : List.of("", "null", "{}", "{\"changes\": [", outsideSysfs)) {
            host.write("/etc/weave/tune.json", text);
            HostException refusal =
                    assertThrows(HostException.class, new BootUnit(host.access)::read);
            assertTrue(refusal.getMessage().endsWith("tune.json is damaged: repair or delete it"));
        }
    }
}
