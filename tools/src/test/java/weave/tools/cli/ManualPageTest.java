package weave.tools.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ManualPageTest {
    @Test
    void shouldDescribeEachCommandThatHelpNames() {
        String page = ManualPage.ofWeave(WeaveCommand.commandLine(Map.of()).getCommandSpec());
        assertTrue(page.startsWith(".TH WEAVE 1 \"\" \"weaved "), page);
        WeaveCommand.commandLine(Map.of())
                .getSubcommands()
                .forEach((name, command) -> {
                    boolean isHidden = command.getCommandSpec().usageMessage().hidden();
                    String heading = ".SS \"weave " + name + "\"\n";
                    assertEquals(!isHidden, page.contains(heading), name);
                });
        assertTrue(page.contains(".SS \"weave ipam check\"\n"), page);
    }

    @Test
    void shouldDescribeTheFlagsOfTheDaemon() {
        String page = ManualPage.ofDaemon();
        assertTrue(page.contains("\n.SH OPTIONS\n.SS \"Common flags\"\n"), page);
        assertTrue(page.contains("\n.SS \"DNS\"\n.TP\n.B \\-\\-no\\-dns\n"), page);
        assertTrue(page.contains("\n.TP\n.B \\-\\-peers=<peer>,...\nPeers to connect to"), page);
        assertTrue(page.contains("\n  weaved \\-\\-peers=host1,host2 "), page);
    }

    /** A line that begins with a dot is a request, and a backslash begins one. */
    @Test
    void shouldHaveNoRequestsThatNobodyMeant() {
        List<String> meant = List.of(".TH", ".SH", ".SS", ".PP", ".TP", ".B", ".nf", ".fi");
        ManualPage.ofDaemon()
                .lines()
                .filter(line -> line.startsWith("."))
                .forEach(line -> assertTrue(meant.contains(line.split(" ")[0]), line));
    }
}
