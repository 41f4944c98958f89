package weave.bench.carrier;

import java.util.List;
import weave.bench.lab.Commands;
import weave.bench.lab.Lab;
import weave.bench.lab.Namespace;
import weave.bench.lab.Patience;
import weave.bench.lab.Side;

/**
 * wireguard-go, encrypted, from host to host: it carries IP packets and not frames, so there is no
 * bridge.
 */
public final class WireguardGo implements Carrier {
    private static final String PROGRAM = "wireguard-go";
    private static final String LOG = "wireguard.log";
    private static final int PORT = 51_820;

    @Override
    public String name() {
        return PROGRAM;
    }

    @Override
    public List<String> programs() {
        return List.of(PROGRAM, "wg");
    }

    @Override
    public List<String> versionCommand() {
        return List.of(PROGRAM, "--version");
    }

    /**
     * The release of 2023-12, which is the first with UDP segmentation offload, prints the version
     * before it. So we look into the program itself to tell the two apart.
     */
    @Override
    public String version() {
        String search = "grep -q UDPGSO \"$(command -v " + PROGRAM + ")\"";
        boolean segments = Commands.run(List.of("sh", "-c", search)).exit() == 0;
        return Carrier.super.version() + (segments ? ", with UDP GSO" : ", without UDP GSO");
    }

    @Override
    public Ends up(Lab lab) {
        for (Side side : Side.values()) {
            lab.host(side)
                    .start(
                            lab.file(side, LOG),
                            "env",
                            "WG_PROCESS_FOREGROUND=1",
                            "WG_I_PREFER_BUGGY_USERSPACE_TO_POLISHED_KMOD=1",
                            PROGRAM,
                            "-f",
                            device(side));
            String key = lab.file(side, "wg.key").toString();
            String publish = lab.file(side, "wg.pub").toString();
            Commands.output(
                    "sh",
                    "-c",
                    "umask 077; wg genkey >" + key + "; wg pubkey <" + key + " >" + publish);
        }
        for (Side side : Side.values()) {
            Patience.until(
                    Patience.SOON,
                    () -> "wireguard-go: did not create its TUN device: " + lab.lastLine(side, LOG),
                    () -> configured(lab, side));
            Namespace host = lab.host(side);
            host.ip("addr add " + Lab.containerCidr(side) + " dev " + device(side));
            host.ip("link set " + device(side) + " up");
        }
        return Ends.hosts(lab);
    }

    /**
     * Tries to configure the device. Returns false while the daemon's control socket does not
     * exist.
     */
    private static boolean configured(Lab lab, Side side) {
        String script =
                "exec wg set %s private-key %s listen-port %d peer $(cat %s)"
                        .formatted(
                                device(side),
                                lab.file(side, "wg.key"),
                                PORT,
                                lab.file(side.other(), "wg.pub"));
        script += " allowed-ips 10.32.0.0/12 endpoint " + Lab.hostIp(side.other()) + ":" + PORT;
        return lab.host(side).run("sh", "-c", script).exit() == 0;
    }

    /**
     * Returns the device's name. The control sockets of all daemons of a machine are in one folder,
     * so each device needs a name of its own.
     */
    private static String device(Side side) {
        return "wb" + ProcessHandle.current().pid() + "s" + side.number();
    }
}
