package weave.bench.page;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import weave.bench.lab.BenchException;
import weave.bench.lab.Lab;
import weave.bench.lab.Namespace;
import weave.bench.lab.Patience;
import weave.bench.lab.Side;
import weave.bench.traffic.Daemons;
import weave.core.peer.PeerName;

/** Measures one daemon among many hosts, with nobody at its page and with somebody. */
public final class PageTrial {
    private static final PeerName DAEMON = PeerName.parse("02:00:5e:00:53:01");
    private static final int UNDERLAY_MTU = 1500;

    private final Namespace host;
    private final Daemons daemon;
    private final ActedMesh mesh;
    private final Duration time;

    private PageTrial(Namespace host, Daemons daemon, ActedMesh mesh, Duration time) {
        this.host = host;
        this.daemon = daemon;
        this.mesh = mesh;
        this.time = time;
    }

    /**
     * @param weaved the path of the daemon
     * @param hosts without the daemon's own
     * @param containers of each
     * @param time that each figure takes; twice as long passes before, for the topology to be told
     *     and the compiler to be done with the page
     */
    public static List<PageFigures> run(
            String weaved, int hosts, int containers, Duration time, Consumer<String> progress) {
        try (Lab lab = Lab.open("page", UNDERLAY_MTU)) {
            Namespace host = lab.host(Side.LEFT);
            Path log = lab.file(Side.LEFT, "weaved.log");
            progress.accept("starting weaved");
            host.startWithOwnRun(
                    log,
                    List.of(
                            weaved,
                            "--name=" + DAEMON,
                            "--host=127.0.0.1",
                            "--datapath=sleeve",
                            "--conn-limit=0",
                            "--no-discovery",
                            "--docker-api=",
                            "--db-prefix=" + lab.file(Side.LEFT, "state")));
            Patience.until(
                    Patience.SOON,
                    () -> "weaved failed to start: " + lab.lastLine(Side.LEFT, "weaved.log"),
                    () -> host.run("ss", "-Hltn", "sport = :6784").stdout().contains("6784"));
            Daemons daemon = new Daemons(lab.hostPids());
            try (ActedMesh mesh = new ActedMesh(host, DAEMON, hosts, containers)) {
                progress.accept("connecting " + hosts + " hosts");
                Patience.until(
                        Patience.SOON,
                        () -> "not all hosts are connected: " + mesh.trouble(),
                        () -> mesh.introduced() == hosts);
                mesh.tell();
                return new PageTrial(host, daemon, mesh, time).measure(progress);
            }
        }
    }

    private List<PageFigures> measure(Consumer<String> progress) {
        progress.accept("waiting for the mesh to converge");
        try (PageReader _ = new PageReader(host, "")) {
            Patience.pause(time);
        }
        Patience.pause(time);
        List<PageFigures> figures = new ArrayList<>();
        progress.accept("measuring without a viewer");
        figures.add(figures("nobody", null));
        progress.accept("measuring with a viewer of the mesh");
        figures.add(measure("at the mesh", ""));
        progress.accept("measuring with a viewer of one host");
        figures.add(measure("at one host", ActedMesh.name(1).toString()));
        progress.accept("measuring with a viewer of all hosts' statistics");
        figures.add(measure("at all figures", "all"));
        String trouble = mesh.trouble();
        if (!trouble.isEmpty()) {
            throw new BenchException("a host lost its connection: " + trouble);
        }
        return figures;
    }

    private PageFigures measure(String looking, String look) {
        try (PageReader reader = new PageReader(host, look)) {
            return figures(looking, reader);
        }
    }

    /**
     * @param reader {@code null} if nobody looks
     */
    private PageFigures figures(String looking, PageReader reader) {
        long first = reader == null ? 0 : reader.bytes();
        double cpu = daemon.cpuSeconds();
        long told = mesh.gossipBytes();
        long begin = System.nanoTime();
        Patience.pause(time);
        double seconds = (System.nanoTime() - begin) / 1e9;
        return new PageFigures(
                looking,
                reader == null ? 0 : reader.firstMillis(),
                first,
                100 * (daemon.cpuSeconds() - cpu) / seconds,
                (mesh.gossipBytes() - told) / seconds,
                reader == null ? 0 : (reader.bytes() - first) / seconds);
    }
}
