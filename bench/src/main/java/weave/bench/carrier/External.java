package weave.bench.carrier;

import java.util.ArrayList;
import java.util.List;
import weave.bench.lab.BenchException;
import weave.bench.lab.Commands;
import weave.bench.lab.Lab;
import weave.bench.lab.Side;

/**
 * A carrier that is set up by a command of the operator's. The command finds the lab's names in its
 * environment, attaches the containers (10.32.0.1/12 and 10.32.0.2/12) and returns. Processes that
 * it leaves in the namespaces are ended with them.
 */
public final class External implements Carrier {
    private final String name;
    private final String command;

    public External(String name, String command) {
        this.name = name;
        this.command = command;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public List<String> programs() {
        return List.of();
    }

    @Override
    public List<String> versionCommand() {
        return List.of("echo", command);
    }

    @Override
    public Ends up(Lab lab) {
        List<String> whole = new ArrayList<>(List.of("env"));
        whole.add("WEAVE_BENCH_FOLDER=" + lab.folder());
        whole.add("WEAVE_BENCH_UPLINK=" + Lab.UPLINK);
        for (Side side : Side.values()) {
            whole.add("WEAVE_BENCH_HOST" + side.number() + "=" + lab.host(side).name());
            whole.add("WEAVE_BENCH_BOX" + side.number() + "=" + lab.container(side).name());
            whole.add("WEAVE_BENCH_HOST" + side.number() + "_IP=" + Lab.hostIp(side));
            whole.add("WEAVE_BENCH_BOX" + side.number() + "_CIDR=" + Lab.containerCidr(side));
        }
        whole.addAll(List.of("sh", "-c", "exec 2>&1; " + command + "\n"));
        Commands.Result result = Commands.run(whole);
        if (result.exit() != 0) {
            String output = Commands.oneLine(result.stdout() + result.stderr());
            throw new BenchException(name + ": exit status " + result.exit() + ": " + output);
        }
        return Ends.containers(lab);
    }
}
