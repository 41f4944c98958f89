package weave.tools.weaved;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;
import weave.tools.daemon.StateLock;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.host.WeaveBridge;
import weave.tools.support.HostException;
import weave.tools.support.http.HttpAddress;

/**
 * What a daemon wants for itself alone and others have. A start fails at the first of these, and
 * its operator should not have to find the others one by one.
 */
final class Taken {
    private Taken() {}

    /**
     * Adds what is taken besides.
     *
     * @param refused a start that has been given up, so that nothing is taken by itself
     */
    static HostException explained(NodeConfig config, HostException refused) {
        String reason = refused.getMessage();
        String others =
                flags(config).entrySet().stream()
                        .filter(flag -> !reason.contains(flag.getKey()))
                        .map(flag -> flag.getKey() + "=" + flag.getValue())
                        .collect(Collectors.joining(", "));
        return others.isEmpty()
                ? refused
                : new HostException(reason + "; also taken: " + others, refused);
    }

    private static Map<String, String> flags(NodeConfig config) {
        Map<String, String> taken = new LinkedHashMap<>();
        if (isStateTaken(config.databasePrefix())) {
            taken.put("--db-prefix", config.databasePrefix());
        }
        if (WeaveBridge.isAtWork(config.bridge())) {
            taken.put("--interface", config.bridge());
        }
        if (isPortTaken(new InetSocketAddress(config.host(), config.port()))) {
            taken.put("--port", Integer.toString(config.port()));
        }
        if (isTaken(config.httpAddress())) {
            taken.put("--http-addr", config.httpAddress().toString());
        }
        if (!config.statusAddress().equals(config.httpAddress())
                && isTaken(config.statusAddress())) {
            taken.put("--status-addr", config.statusAddress().toString());
        }
        if (isTaken(config.metricsAddress())) {
            taken.put("--metrics-addr", config.metricsAddress().toString());
        }
        return taken;
    }

    static boolean isStateTaken(String prefix) {
        if (Files.notExists(Path.of(prefix + StateLock.FILE))) {
            return false;
        }
        try {
            StateLock.take(prefix, "").close();
            return false;
        } catch (HostException | IOException e) {
            return true;
        }
    }

    /** Binds without listening, so that it does not disturb a daemon that is starting. */
    static boolean isMeshListening(NodeConfig config) {
        try (Socket socket = new Socket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(config.host(), config.port()));
            return false;
        } catch (IOException refused) {
            return isInUse(refused);
        }
    }

    private static boolean isPortTaken(InetSocketAddress address) {
        return isTcpTaken(address) || isUdpTaken(address);
    }

    private static boolean isTaken(HttpAddress address) {
        return switch (address) {
            case HttpAddress.Off _ -> false;
            case HttpAddress.Tcp tcp -> isTcpTaken(tcp.address());
            case HttpAddress.Unix unix -> isAnswered(unix.path());
        };
    }

    private static boolean isTcpTaken(InetSocketAddress address) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(address);
            return false;
        } catch (IOException refused) {
            return isInUse(refused);
        }
    }

    private static boolean isUdpTaken(InetSocketAddress address) {
        try (DatagramSocket _ = new DatagramSocket(address)) {
            return false;
        } catch (IOException refused) {
            return isInUse(refused);
        }
    }

    private static boolean isInUse(IOException refused) {
        return String.valueOf(refused.getMessage()).contains("already in use");
    }

    private static boolean isAnswered(Path socket) {
        try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            return channel.connect(UnixDomainSocketAddress.of(socket));
        } catch (IOException nobody) {
            return false;
        }
    }
}
