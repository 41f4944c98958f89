package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.gossip.store.StateStore;
import weave.testkit.NetworkNamespace;

/** A daemon starts, and forwards for its containers, while its state directory is unwritable. */
class UnwritableStateIT {
    /** Only sleeve: the kernel would forward without a daemon. */
    @RegisterExtension final Lab lab = Lab.sleeve();

    private Host one;
    private Path disk;

    @Test
    void shouldStartAndForwardWhenTheDiskIsFullOrReadOnly() throws IOException {
        one = lab.host("host1");
        Host two = lab.host("host2");
        lab.cable(one, two);
        // The tmpfs exists only in the host's mount namespace, and goes with it.
        one.keepMounts();
        disk = Files.createDirectory(one.folder().resolve("disk"));
        String prefix = "--db-prefix=" + disk.resolve("weave");
        shell("mount -t tmpfs -o size=8m disk $1");
        two.start();
        one.start(prefix, two.address());
        Container near = lab.container(one);
        Container far = lab.container(two);

        // Without --name and peers, so that both must come from the host and its state.
        one.kill();
        shell("rm $1/weavecounters; ! cat /dev/zero >$1/fill");
        one.startNameless(prefix, "--resume");
        one.awaitConnectedTo(two);
        near.awaitReaches(far, Host.SOON);
        one.awaitLog("weavestate.db: No space left on device", Host.SOON);
        HttpAnswer refused = one.http("POST", "/ip/new", "");
        assertEquals(400, refused.code());
        assertTrue(
                refused.body().contains("weavestate.db: No space left on device"), refused.body());
        String status = one.get("/status");
        assertTrue(status.matches("(?s).*Trouble: cannot write .*StateNotWritable.*"), status);
        assertFalse(status.contains("ServiceTrouble"), status);
        weave("top", "--count=1", "--interval=0.1", prefix).orFail();
        shell("rm $1/fill");
        one.awaitLog("the state file is writable again", Host.SOON);
        assertEquals(200, one.http("POST", "/ip/new", "").code());
        // This start named no peers, which it could not store until now.
        shell("cp $1/weavestate.db $1/../copy-state.db");
        StateStore stored = StateStore.look(one.folder() + "/copy-");
        assertEquals(0, stored.get("supplied-peers").orElseThrow().length);

        one.kill();
        shell("mount -o remount,ro $1");
        one.startNameless(prefix);
        one.awaitConnectedTo(two);
        near.awaitReaches(far, Host.SOON);
        assertRefused("another weaved uses", prefix);
        assertRefused("read-only file system", "--db-prefix=" + disk.resolve("typo"));

        one.kill();
        shell("mount -o remount,rw $1 && echo damaged >$1/weavestate.db && mount -o remount,ro $1");
        one.startNameless(prefix, two.address());
        one.awaitConnectedTo(two);
        shell("mount -o remount,rw $1");
        one.awaitLogCount("the state file is writable again", 2, Host.SOON);
        assertEquals("damaged\n", shell("cat $1/weavestate.db.damaged-1"));
    }

    private void assertRefused(String reason, String prefix) {
        String weaved = Host.WEAVED;
        NetworkNamespace.Result result = one.run(List.of(weaved, "--interface=other", prefix));
        assertNotEquals(0, result.exit());
        assertTrue(result.stderr().contains(reason), result.stderr());
    }

    private NetworkNamespace.Result weave(String... arguments) {
        return one.run(Stream.concat(Stream.of(Host.WEAVE), Stream.of(arguments)).toList());
    }

    private String shell(String script) {
        return one.run(List.of("sh", "-c", script, "sh", disk.toString())).orFail();
    }
}
