package weave.tools.node;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;
import weave.core.fastdp.EspKernel;
import weave.gossip.crypto.SessionListener;
import weave.tools.flags.NodeConfig;
import weave.tools.keylog.KeyLog;
import weave.tools.keylog.LoggedEsp;

/** The file for the keys of connections, if there is one: status tells of it all the time. */
final class NodeKeyLog implements Service {
    private static final Logger LOG = System.getLogger("weaved");

    private final KeyLog log;

    private NodeKeyLog(KeyLog log) {
        this.log = log;
    }

    /**
     * @throws weave.tools.host.HostException if the file cannot be written
     */
    static Optional<NodeKeyLog> open(NodeConfig config) {
        if (config.keyLog().isEmpty()) {
            return Optional.empty();
        }
        if (!config.isEncrypted()) {
            LOG.log(Level.WARNING, "--key-log: there are no keys without a password");
            return Optional.empty();
        }
        KeyLog log = KeyLog.open(config.keyLog().get());
        LOG.log(Level.WARNING, "--key-log: " + log.warning());
        return Optional.of(new NodeKeyLog(log));
    }

    SessionListener sessions() {
        return log;
    }

    EspKernel heard(EspKernel esp) {
        return new LoggedEsp(esp, log);
    }

    @Override
    public String name() {
        return "key log";
    }

    @Override
    public Optional<String> trouble() {
        return Optional.of(log.warning());
    }

    @Override
    public void close() {
        try {
            log.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
