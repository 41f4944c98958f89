package weave.tools.daemon;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import weave.gossip.mesh.AddressText;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.support.FileTrouble;
import weave.tools.support.HostException;

/** What keeps a node from starting, in one line: what was refused, and what to do about it. */
public final class StartTrouble {
    private StartTrouble() {}

    /**
     * An address that could not be listened at.
     *
     * @param flag that chooses the address
     * @param refused its message names the address and ends with the kernel's reason
     */
    public static HostException explained(String flag, IOException refused) {
        String reason = refused.getMessage();
        String advice;
        if (reason.endsWith("address already in use")) {
            advice =
                    "another program, possibly another weaved, is using it: choose another with "
                            + flag;
        } else if (reason.endsWith("cannot assign requested address")) {
            advice = "want an address of this host";
        } else if (reason.endsWith("permission denied")) {
            advice = "run weaved as root, or choose another with " + flag;
        } else {
            advice = "choose another with " + flag;
        }
        return new HostException(flag + ": " + reason + "; " + advice, refused);
    }

    /**
     * Something that the kernel did not give.
     *
     * @param what by its name
     */
    static HostException explained(String what, LinuxException refused) {
        String hint =
                switch (refused.errno()) {
                    case Errno.EPERM, Errno.EACCES -> "run weaved as root, or with CAP_NET_ADMIN";
                    case Errno.EBUSY, Errno.EADDRINUSE -> "is another weaved running?";
                    case Errno.ENOENT, Errno.ENODEV -> "is the kernel module tun loaded?";
                    default -> "the kernel rejected the request";
                };
        return new HostException(what + ": " + hint + " (" + refused.getMessage() + ")", refused);
    }

    /**
     * The TAP. Opening its device fails with EACCES for a lack of file permissions, and with EPERM
     * if a cgroup's device policy denies it, which also applies to root.
     */
    public static HostException ofTap(String name, LinuxException refused) {
        if (refused.errno() == Errno.EPERM && refused.operation().startsWith("open(")) {
            return new HostException(
                    "TAP "
                            + name
                            + ": the device policy of this service or container denies"
                            + " /dev/net/tun: add DeviceAllow=/dev/net/tun rw to the systemd unit,"
                            + " or --device=/dev/net/tun to the container ("
                            + refused.getMessage()
                            + ")",
                    refused);
        }
        return explained("TAP " + name, refused);
    }

    /** The dataplane's sockets. */
    public static HostException ofSockets(NodeConfig config, LinuxException refused) {
        if (refused.errno() == Errno.EADDRNOTAVAIL) {
            String host = AddressText.of(config.host());
            return new HostException(
                    "--host: " + host + " is not an address of this host", refused);
        }
        return explained("--port: UDP port " + config.port(), refused);
    }

    /** The file of the dataplane's counters. */
    public static HostException ofCounters(UncheckedIOException refused) {
        return refused.getCause() instanceof FileSystemException trouble
                ? FileTrouble.explained("cannot write", "--db-prefix", trouble)
                : new HostException(refused.getMessage(), refused);
    }
}
