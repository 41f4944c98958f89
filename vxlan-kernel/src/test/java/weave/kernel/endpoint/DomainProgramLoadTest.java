package weave.kernel.endpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import weave.core.policy.AddressPrefix;
import weave.testkit.Privileged;
import weave.testkit.VerifierBudget;

/** The programs for domain names load wherever the kernel has what they need, or fail closed. */
@Privileged
class DomainProgramLoadTest {
    /** Callbacks need Linux 5.17 and a JIT compiler, which user-mode Linux lacks. */
    private static boolean hasCallbacks() throws IOException {
        String[] version = System.getProperty("os.version").split("\\D+", -1);
        return Integer.parseInt(version[0]) * 100 + Integer.parseInt(version[1]) >= 517
                && !Files.readString(Path.of("/proc/cpuinfo")).contains("User Mode Linux");
    }

    @Test
    void shouldLearnOrElseSayWhyNotWhenARuleHasADomainName() throws IOException {
        AddressPrefix server = TestPort.address("198.51.100.1");
        try (ResolvingPort client = new ResolvingPort()) {
            client.allow("example.com:443");
            client.resolve("example.com", 30, server);

            Optional<String> unsupported = client.port.enforcer.domainStatus().unsupported();
            assertEquals(hasCallbacks(), unsupported.isEmpty(), unsupported::toString);
            assertEquals(hasCallbacks(), client.connects(server, 443));
            assertFalse(client.connects(server, 444));
            assertTrue(client.connects(server, 53));
            VerifierBudget.assertKeptByThisProcess();

            client.allow();
            assertEquals(DomainStatus.UNUSED, client.port.enforcer.domainStatus());
        }
    }
}
