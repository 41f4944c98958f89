package weave.tools.discovery;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import weave.tools.support.OperatorCommand;

/** The peers that a program prints. It runs without a shell and without arguments. */
record CommandSource(Path program, Duration timeout) implements PeerSource {
    static final String FLAG = "--peers-command";
    static final Duration TIMEOUT = OperatorCommand.TIMEOUT;

    @Override
    public String flag() {
        return FLAG;
    }

    @Override
    public String value() {
        return program.toString();
    }

    @Override
    public List<String> read() throws IOException, InterruptedException {
        return new OperatorCommand(program, timeout)
                .read(PeerListText.LENGTH_MAX, PeerListText::read);
    }
}
