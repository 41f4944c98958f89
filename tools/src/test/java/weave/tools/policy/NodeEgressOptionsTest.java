package weave.tools.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.UsageException;
import weave.tools.weaved.Flags;

class NodeEgressOptionsTest {
    private static Optional<Boolean> read(String variable, String... flags) {
        Environment environment = new Environment(Map.of("ALLOW_EGRESS_TO_NODE", variable), "host");
        return Flags.parse(flags).config(environment).of(NodeEgressOptions.class);
    }

    @Test
    void shouldPreferTheFlagWhenTheVariableIsSetToo() {
        assertEquals(Optional.empty(), read(""));
        assertEquals(Optional.of(true), read("1"));
        assertEquals(Optional.of(false), read("false"));
        assertEquals(Optional.of(true), read("0", "--allow-egress-to-node"));
        assertEquals(Optional.of(false), read("true", "--allow-egress-to-node=false"));
    }

    @Test
    void shouldRefuseToStartWhenTheValueIsInvalid() {
        assertThrows(UsageException.class, () -> read("perhaps"));
        assertThrows(UsageException.class, () -> read("", "--allow-egress-to-node=perhaps"));
    }
}
