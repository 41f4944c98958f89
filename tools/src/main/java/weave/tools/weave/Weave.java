package weave.tools.weave;

import java.io.PrintWriter;
import weave.tools.cli.WeaveCommand;

/** The main class of {@code weave}. Launchers and scripts refer to it by this name. */
public final class Weave {
    private Weave() {}

    public static void main(String[] arguments) {
        PrintWriter out = new PrintWriter(System.out, true);
        PrintWriter err = new PrintWriter(System.err, true);
        System.exit(WeaveCommand.run(arguments, System.getenv(), out, err));
    }
}
