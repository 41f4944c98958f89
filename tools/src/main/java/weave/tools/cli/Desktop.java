package weave.tools.cli;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import weave.tools.support.http.HttpAddress;

/**
 * Where whoever runs a command sits, as the environment tells.
 *
 * @param environment variables by their names; an empty text for those that are not set
 * @param user who runs the command
 */
record Desktop(UnaryOperator<String> environment, String user) {
    private static final String ROOT = "root";

    /** {@code xdg-open} ends when a browser has taken the address, and some only with it. */
    private static final long OPEN_SECONDS = 5;

    /** {@code SSH_CONNECTION} has both ends' addresses and ports. */
    private static final int SSH_PARTS = 4;

    /** The page that a daemon serves at an address, for a browser on this host. */
    static String page(HttpAddress.Tcp served) {
        return "http://" + local(served) + "/";
    }

    /** Who listens everywhere is at the loopback address, too. */
    private static HttpAddress.Tcp local(HttpAddress.Tcp served) {
        InetSocketAddress at = served.address();
        return at.getAddress().isAnyLocalAddress()
                ? new HttpAddress.Tcp(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), at.getPort()))
                : served;
    }

    /** Whether a browser can be opened. Browsers refuse root, who has no desktop of his own. */
    boolean isThere() {
        boolean hasScreen = isSet("DISPLAY") || isSet("WAYLAND_DISPLAY");
        return hasScreen && !user.equals(ROOT);
    }

    /** The command that brings a port of this host to the machine that somebody has come from. */
    Optional<String> forward(HttpAddress.Tcp served) {
        String[] ends = environment.apply("SSH_CONNECTION").split(" ");
        if (ends.length != SSH_PARTS) {
            return Optional.empty();
        }
        String who = isSet("SUDO_USER") ? environment.apply("SUDO_USER") : user;
        return Optional.of(
                "ssh -N -L "
                        + served.address().getPort()
                        + ":"
                        + local(served)
                        + " "
                        + who
                        + "@"
                        + ends[2]);
    }

    private boolean isSet(String variable) {
        return !environment.apply(variable).isEmpty();
    }

    /**
     * Opens an address in a browser.
     *
     * @return what went wrong, in one line; empty if nothing did
     */
    Optional<String> open(String address) {
        try {
            Process opener =
                    new ProcessBuilder("xdg-open", address)
                            .redirectOutput(Redirect.DISCARD)
                            .redirectError(Redirect.DISCARD)
                            .start();
            boolean hasFailed =
                    opener.waitFor(OPEN_SECONDS, TimeUnit.SECONDS) && opener.exitValue() != 0;
            return hasFailed
                    ? Optional.of("cannot start a browser: open the URL manually")
                    : Optional.empty();
        } catch (IOException missing) {
            return Optional.of("xdg-open is not installed: open the URL manually");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }
}
