package weave.tools.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.tools.membership.TestNetwork.CLOCK;
import static weave.tools.membership.TestNetwork.FOUNDER;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import weave.core.peer.PeerName;
import weave.gossip.membership.LogRecord;
import weave.gossip.membership.MembershipException;
import weave.testkit.Await;
import weave.tools.daemon.StartRefusal;
import weave.tools.daemon.config.IdentitySettings;
import weave.tools.support.HostException;
import weave.tools.support.task.Scheduler;

class MemberFilesTest {
    @TempDir Path folder;
    private TestNetwork network;
    private IdentityFile key;

    @BeforeEach
    void found() throws MembershipException {
        network = new TestNetwork(1);
        key = new IdentityFile(folder.resolve("identity"));
    }

    @Test
    void shouldUseTheKeyWithoutTheFlagWhenItExists() throws IOException {
        assertEquals(Optional.empty(), files(false).identityFor(FOUNDER, false));
        key.write(network.identity);
        Files.writeString(key.path(), Files.readString(key.path()).replace("\n", "\r\n"));
        assertEquals(
                network.identity.network(),
                files(false).identityFor(FOUNDER, false).orElseThrow().network());
    }

    @Test
    void shouldRefuseTheStartAndRecordWhyWhenTheKeyIsUnusable() throws IOException {
        assertRefused("no such file", files(true), FOUNDER, false);
        key.write(network.identity);
        assertRefused("cloned machine", files(false), new PeerName(2), false);
        assertRefused("a cluster uses passwords", files(false), FOUNDER, true);
        String text = Files.readString(key.path());
        for (String damaged : List.of("", text.substring(0, 200), text.replace('A', 'B'), "\0ü")) {
            Files.writeString(key.path(), damaged);
            assertRefused("the file is damaged", files(false), FOUNDER, false);
        }

        key.write(network.identity);
        assertTrue(files(true).identityFor(FOUNDER, false).isPresent());
        assertEquals(Optional.empty(), new StartRefusal(folder + "/").read());
    }

    @Test
    void shouldSpareAnUnrelatedFileWhenResetting() throws IOException {
        Path other = Files.writeString(folder.resolve("other"), "precious");
        var files =
                new MemberFiles(new IdentitySettings(other, true, true, Optional.empty()), "/x");
        assertFalse(files.all().contains(other));
        new IdentityFile(other).write(network.identity);
        assertTrue(files.all().contains(other));
    }

    @Test
    void shouldReportTheKeyWhenItWasReplaced() throws Exception {
        key.write(network.identity);
        assertEquals(Optional.empty(), IdentityWatch.examine(key, network.identity));
        key.write(new TestNetwork(2).identity);
        assertEquals(
                "IdentityFileUnusable",
                IdentityWatch.examine(key, network.identity).orElseThrow().reason());
    }

    @Test
    void shouldKeepTheIntactStartWhenTheLogIsDamaged() throws Exception {
        network.admit("two");
        network.admit("three");
        List<LogRecord> records = network.roster().records();
        LogFile log = log();
        try (RetriedFile _ = log.file()) {
            var _ = log.save(records);
        }
        byte[] bytes = Files.readAllBytes(files(false).log());
        assertEquals(records, loaded(bytes));
        assertEquals(records.subList(0, 4), loaded(Arrays.copyOf(bytes, bytes.length - 1)));
        assertEquals(records.subList(0, 1), loaded(new byte[0]));
        bytes[bytes.length - 1] ^= 1;
        assertEquals(records.subList(0, 4), loaded(bytes));
    }

    @Test
    void shouldFailTheSaveAndWriteLaterWhenTheLogIsUnwritable() throws Exception {
        network.admit("two");
        Path obstacle = Files.createDirectories(folder.resolve("members.db.new/x"));
        LogFile log = log();
        try (Scheduler scheduler = new Scheduler();
                RetriedFile file = log.file()) {
            file.start(scheduler);
            assertThrows(ExecutionException.class, log.save(network.roster().records())::get);
            Files.delete(obstacle);
            Await.until(
                    () -> "the log is written",
                    Duration.ofMinutes(1),
                    () -> Files.exists(files(false).log()) && file.finding().isEmpty());
        }
        assertEquals(network.roster().records(), loaded(Files.readAllBytes(files(false).log())));
    }

    private LogFile log() {
        return new LogFile(files(false).log(), Runnable::run);
    }

    private List<LogRecord> loaded(byte[] content) throws IOException {
        Files.write(files(false).log(), content);
        return log().load(network.identity, CLOCK).roster().records();
    }

    private MemberFiles files(boolean hasFlag) {
        return new MemberFiles(
                new IdentitySettings(key.path(), hasFlag, hasFlag, Optional.empty()), folder + "/");
    }

    private void assertRefused(String part, MemberFiles files, PeerName name, boolean isCluster) {
        String message =
                assertThrows(HostException.class, () -> files.identityFor(name, isCluster))
                        .getMessage();
        assertTrue(message.contains(part), message);
        assertEquals(Optional.of(message), new StartRefusal(folder + "/").read());
    }
}
