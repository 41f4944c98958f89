package weave.bench.carrier;

import java.nio.file.Path;
import java.util.List;
import weave.bench.lab.CCompiler;
import weave.bench.lab.Lab;
import weave.bench.lab.Patience;
import weave.bench.lab.Side;
import weave.core.sleeve.SleeveLayout;

/**
 * A program in C that segments, sends and joins the same unencrypted sleeve datagrams as weaved,
 * without mesh or MAC learning. Bridge, container and MTU are the same as with weaved. The program
 * is compiled here.
 */
public final class CPump implements Carrier {
    private static final String PROGRAM = "sleeve_pump";
    static final String TAP = "pump";
    private static final String LOG = "pump.log";
    private static final int MTU = 1376;
    static final int PORT = 7777;

    @Override
    public String name() {
        return "c-pump";
    }

    @Override
    public List<String> programs() {
        return List.of(CCompiler.NAME);
    }

    @Override
    public List<String> versionCommand() {
        return List.of(CCompiler.NAME, "--version");
    }

    @Override
    public Ends up(Lab lab) {
        Path program = compile(lab.folder());
        for (Side side : Side.values()) {
            lab.host(side)
                    .start(
                            lab.file(side, LOG),
                            program.toString(),
                            TAP,
                            Lab.hostIp(side),
                            Lab.hostIp(side.other()),
                            Integer.toString(PORT));
        }
        for (Side side : Side.values()) {
            Patience.until(
                    Patience.SOON,
                    () -> name() + ": did not create its TAP device: " + lab.lastLine(side, LOG),
                    () -> lab.host(side).hasDevice(TAP));
            int mtu =
                    Math.min(
                            MTU,
                            lab.host(side).mtu(Lab.UPLINK) - SleeveLayout.totalOverhead(false));
            String bridge = lab.bridge(side);
            lab.host(side).ip("link set " + TAP + " mtu " + mtu + " master " + bridge + " up");
            lab.attach(side, bridge, mtu);
        }
        return Ends.containers(lab);
    }

    /**
     * Compiles the program into a folder, which then has the source, too. The compiler must give no
     * warnings.
     */
    static Path compile(Path folder) {
        return CCompiler.compile(CPump.class, PROGRAM, folder);
    }
}
