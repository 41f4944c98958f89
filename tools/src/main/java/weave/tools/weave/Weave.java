package weave.tools.weave;

import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import weave.tools.cli.WeaveCommand;

/** The main class of {@code weave}. Launchers and scripts refer to it by this name. */
public final class Weave {
    private Weave() {}

    public static void main(String[] arguments) {
        // Without a locale, ASCII would replace characters in a file that a command prints.
        Charset charset = System.out.charset();
        PrintWriter out =
                new PrintWriter(
                        System.out,
                        true,
                        charset.equals(StandardCharsets.US_ASCII)
                                ? StandardCharsets.UTF_8
                                : charset);
        PrintWriter err = new PrintWriter(System.err, true);
        System.exit(WeaveCommand.run(arguments, System.getenv(), out, err));
    }
}
