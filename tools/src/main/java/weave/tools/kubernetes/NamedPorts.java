package weave.tools.kubernetes;

import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import weave.core.policy.Protocol;
import weave.core.policy.Workload.NamedPort;

/** Reads ports, which look alike in pods, services and their endpoints. */
final class NamedPorts {
    private NamedPorts() {}

    /** Reads the ports that begin here, as far as their protocols have any. */
    static List<NamedPort> all(JsonParser in, String number, Interner interner) throws IOException {
        List<NamedPort> ports = new ArrayList<>();
        Fields.each(in, () -> read(in, number, interner).ifPresent(ports::add));
        return ports;
    }

    /**
     * Reads the port that begins here.
     *
     * @param number the field that has it
     * @return empty if its protocol is none that has ports; a name that is absent is empty
     */
    private static Optional<NamedPort> read(JsonParser in, String number, Interner interner)
            throws IOException {
        String[] texts = {"", "TCP"};
        int[] port = {0};
        Fields.of(
                in,
                field -> {
                    if (field.equals("name")) {
                        texts[0] = interner.intern(in.getValueAsString(""));
                    } else if (field.equals("protocol")) {
                        texts[1] = in.getValueAsString("TCP");
                    } else if (field.equals(number)) {
                        port[0] = in.getValueAsInt();
                    }
                });
        return Protocol.of(texts[1]).map(protocol -> new NamedPort(texts[0], protocol, port[0]));
    }
}
