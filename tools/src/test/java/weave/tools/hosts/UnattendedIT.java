package weave.tools.hosts;

import java.util.List;
import org.junit.jupiter.api.Test;
import weave.testkit.Privileged;

/** Forwarding without a daemon, in unencrypted VXLAN. */
@Privileged
class UnattendedIT extends UnattendedCases {
    private List<String> passwords = List.of();

    @Override
    List<String> flags(Host host) {
        if (passwords.isEmpty()) {
            return List.of("--datapath=vxlan");
        }
        // A trusted subnet needs the password, but no ESP.
        return List.of(
                "--datapath=vxlan",
                "--trusted-subnets=" + host.address() + "/24",
                PasswordFiles.write(host, passwords.toArray(String[]::new)));
    }

    @Test
    void shouldCutOffAnUnattendedPeerWhenItsLastPasswordIsRemoved() {
        passwords = List.of("first", "second");
        List<Host> hosts = mesh("running", "restarted", "away");
        Host running = hosts.get(0);
        Host restarted = hosts.get(1);
        Container near = lab.attached(running);
        Container far = lab.attached(restarted);
        Container box = lab.attached(hosts.get(2));
        kill(hosts.get(2), running, restarted);

        PasswordFiles.change(running, "second", "third");
        restarted.terminate();
        passwords = List.of("third");
        start(restarted, running);
        restarted.awaitLog("cutting off peer", Host.SOON);
        far.awaitCutOffFrom(box, Host.SOON);
        near.awaitReaches(box, Host.SOON);

        PasswordFiles.change(running, "third");
        running.awaitLog("cutting off peer", Host.SOON);
        near.awaitCutOffFrom(box, Host.SOON);
    }
}
