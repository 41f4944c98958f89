package weave.tools.cli;

import java.util.Arrays;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Ansi.Text;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * Help whose lines end at blanks alone. Picocli also breaks them behind colons, dots and brackets,
 * in the middle of addresses and flags; so it gets other characters in their place, of the same
 * width, between which no line ends.
 */
final class WholeWords extends Help {
    /** The first of those that Unicode leaves to private use. */
    private static final int STAND_INS = 0xE000;

    /** Picocli formats the texts, so that a percent sign has a meaning to it. */
    private static final String KEPT = " \n%";

    private WholeWords(CommandSpec command, ColorScheme colors) {
        super(command, colors);
    }

    /** Has a command, and those below it, print such help. */
    static CommandLine in(CommandLine line) {
        line.setHelpFactory(WholeWords::new);
        restore(line);
        return line;
    }

    private static void restore(CommandLine line) {
        line.getHelpSectionMap().replaceAll((_, section) -> restored(section));
        line.getSubcommands().values().forEach(WholeWords::restore);
    }

    private static IHelpSectionRenderer restored(IHelpSectionRenderer section) {
        return help -> restored(section.render(help));
    }

    @Override
    public String description(Object... values) {
        return joined(commandSpec().usageMessage().description(), values);
    }

    @Override
    public String footer(Object... values) {
        return joined(commandSpec().usageMessage().footer(), values);
    }

    private String joined(String[] texts, Object... values) {
        UsageMessageSpec usage = commandSpec().usageMessage();
        String[] replaced = Arrays.stream(texts).map(WholeWords::replaced).toArray(String[]::new);
        return join(ansi(), usage.width(), true, replaced, new StringBuilder(), values).toString();
    }

    @Override
    public IOptionRenderer createDefaultOptionRenderer() {
        IOptionRenderer renderer = super.createDefaultOptionRenderer();
        return (option, label, colors) -> replaced(renderer.render(option, label, colors));
    }

    /** The last column describes; the others are names. */
    private Text[][] replaced(Text[][] rows) {
        for (Text[] row : List.of(rows)) {
            int last = row.length - 1;
            row[last] = ansi().new Text(replaced(row[last].plainString()));
        }
        return rows;
    }

    private static String replaced(String text) {
        return text.chars()
                .map(c -> isPunctuation(c) ? STAND_INS + c : c)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }

    private static boolean isPunctuation(int c) {
        return c < 0x7F && !Character.isLetterOrDigit(c) && KEPT.indexOf(c) < 0;
    }

    private static String restored(String text) {
        return text.chars()
                .map(c -> c >= STAND_INS && c < STAND_INS + 0x7F ? c - STAND_INS : c)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }
}
