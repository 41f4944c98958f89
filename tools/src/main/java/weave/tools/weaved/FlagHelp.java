package weave.tools.weaved;

import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** The text of {@code weaved --help}: common flags and examples first, then the other sections. */
public final class FlagHelp {
    /** The line of a command's footer that ends its notes. */
    public static final String EXAMPLES = "Examples:";

    private static final int WIDTH = 80;
    private static final int DESCRIPTION_COLUMN = 28;

    /**
     * One flag.
     *
     * @param syntax its name with a placeholder for the value
     * @param description ends with the default in brackets, if there is one
     */
    public record Item(String syntax, String description) {}

    private final CommandSpec daemon = Flags.spec();

    public List<Item> items(FlagSection section) {
        return section.names().stream().map(this::item).toList();
    }

    private Item item(String name) {
        OptionSpec option = daemon.findOption(name);
        String value = option.arity().min() > 0 ? "=" + option.paramLabel() : "";
        return new Item(name + value, String.join(" ", option.description()));
    }

    /** The paragraphs about environment variables and compatibility. */
    List<String> notes() {
        List<String> footer = List.of(daemon.usageMessage().footer());
        return footer.subList(0, footer.indexOf(EXAMPLES)).stream()
                .filter(paragraph -> !paragraph.isEmpty())
                .toList();
    }

    String text() {
        UsageMessageSpec usage = daemon.usageMessage();
        List<String> footer = List.of(usage.footer());
        StringBuilder text = new StringBuilder();
        text.append("Usage: ").append(usage.customSynopsis()[0]).append("\n\n");
        text.append(wrap("", usage.header()[0] + " " + usage.description()[0])).append('\n');
        footer.subList(footer.indexOf(EXAMPLES), footer.size())
                .forEach(line -> text.append(line).append('\n'));
        for (FlagSection section : FlagSection.values()) {
            text.append('\n').append(section.title()).append(":\n").append(list(section));
        }
        notes().forEach(note -> text.append('\n').append(wrap("", note)));
        return text.toString();
    }

    /** The flags of a section, in two columns. */
    public String list(FlagSection section) {
        StringBuilder text = new StringBuilder();
        for (Item item : items(section)) {
            String syntax = "  " + item.syntax();
            if (syntax.length() + 2 > DESCRIPTION_COLUMN) {
                text.append(syntax).append('\n');
                syntax = "";
            }
            String margin = syntax + " ".repeat(DESCRIPTION_COLUMN - syntax.length());
            text.append(wrap(margin, item.description()));
        }
        return text.toString();
    }

    /** Fills lines to the right of a margin. Breaks only at spaces, so addresses stay whole. */
    private static String wrap(String margin, String paragraph) {
        StringBuilder text = new StringBuilder(margin);
        int column = margin.length();
        for (String word : paragraph.split(" ", -1)) {
            if (column > margin.length()) {
                boolean fits = column + 1 + word.length() <= WIDTH;
                text.append(fits ? " " : "\n" + " ".repeat(margin.length()));
                column = fits ? column + 1 : margin.length();
            }
            text.append(word);
            column += word.length();
        }
        return text.append('\n').toString();
    }
}
