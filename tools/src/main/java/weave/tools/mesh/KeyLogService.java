package weave.tools.mesh;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;
import weave.core.fastdp.EspKernel;
import weave.gossip.crypto.SessionListener;
import weave.tools.daemon.Service;
import weave.tools.daemon.config.NodeConfig;

/** The file for the keys of connections, if there is one: status tells of it all the time. */
public final class KeyLogService implements Service {
    private static final Logger LOG = System.getLogger("weaved");

    private final KeyLog log;

    private KeyLogService(KeyLog log) {
        this.log = log;
    }

    /**
     * @throws weave.tools.support.HostException if the file cannot be written
     */
    public static Optional<KeyLogService> open(NodeConfig config) {
        if (config.keyLog().isEmpty()) {
            return Optional.empty();
        }
        if (!config.isEncrypted()) {
            LOG.log(Level.WARNING, "--key-log: there are no keys without a password");
            return Optional.empty();
        }
        KeyLog log = KeyLog.open(config.keyLog().get());
        LOG.log(Level.WARNING, "--key-log: " + log.warning());
        return Optional.of(new KeyLogService(log));
    }

    public SessionListener sessions() {
        return log;
    }

    public EspKernel heard(EspKernel esp) {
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
