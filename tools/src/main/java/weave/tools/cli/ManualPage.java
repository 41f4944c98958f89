package weave.tools.cli;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import weave.tools.support.Version;
import weave.tools.weaved.FlagHelp;
import weave.tools.weaved.FlagSection;
import weave.tools.weaved.Flags;

/** The manual page of a program, in the language of man(7), made of what its help says. */
final class ManualPage {
    private final StringBuilder page = new StringBuilder();

    private ManualPage() {}

    static String ofWeave(CommandSpec weave) {
        return of(weave, 1, manual -> manual.arguments(weave));
    }

    static String ofDaemon() {
        return of(Flags.spec(), 8, ManualPage::daemonFlags);
    }

    private static String of(CommandSpec program, int section, Consumer<ManualPage> options) {
        ManualPage manual = new ManualPage();
        String name = program.name();
        String title = name.toUpperCase(Locale.ROOT);
        manual.line(".TH " + title + " " + section + " \"\" \"weaved " + Version.current() + "\"");
        manual.section("NAME");
        manual.text(name + " - " + headline(program));
        manual.section("SYNOPSIS");
        manual.text(synopsis(program));
        manual.section("DESCRIPTION");
        manual.describe(program);
        manual.section("OPTIONS");
        options.accept(manual);
        List<CommandSpec> commands = visible(program);
        if (!commands.isEmpty()) {
            manual.section("COMMANDS");
            commands.forEach(manual::command);
        }
        manual.examples(program);
        manual.section("SEE ALSO");
        manual.text(section == 1 ? "weaved(8)" : "weave(1)");
        return manual.page.toString();
    }

    private static String headline(CommandSpec program) {
        String[] header = program.usageMessage().header();
        String whole = header.length > 0 ? header[0] : program.usageMessage().description()[0];
        return whole.replace("%n", "").replaceFirst("\\.$", "");
    }

    private static String synopsis(CommandSpec command) {
        return new Help(command, Help.defaultColorScheme(Help.Ansi.OFF))
                .synopsis(0)
                .strip()
                .replaceAll("\\s+", " ");
    }

    private static List<CommandSpec> visible(CommandSpec command) {
        return command.subcommands().values().stream()
                .map(line -> line.getCommandSpec())
                .filter(below -> !below.usageMessage().hidden())
                .toList();
    }

    private void command(CommandSpec command) {
        line(".SS \"" + command.qualifiedName() + "\"");
        text(synopsis(command));
        line(".PP");
        describe(command);
        arguments(command);
        examples(command);
        visible(command).forEach(this::command);
    }

    private void describe(CommandSpec command) {
        Arrays.stream(command.usageMessage().description()).forEach(this::text);
    }

    private void arguments(CommandSpec command) {
        for (PositionalParamSpec argument : command.positionalParameters()) {
            if (!argument.hidden()) {
                entry(argument.paramLabel(), argument.description());
            }
        }
        for (OptionSpec option : command.options()) {
            // Every command has it.
            boolean isHelp = option.usageHelp() && command.parent() != null;
            if (!option.hidden() && !isHelp) {
                String value = option.arity().max() == 0 ? "" : "=" + option.paramLabel();
                entry(String.join(", ", option.names()) + value, option.description());
            }
        }
    }

    private void daemonFlags() {
        FlagHelp help = new FlagHelp();
        for (FlagSection section : FlagSection.values()) {
            line(".SS \"" + escaped(section.title()) + "\"");
            help.items(section).forEach(item -> entry(item.syntax(), item.description()));
        }
        section("NOTES");
    }

    private void entry(String name, String... description) {
        line(".TP");
        line(".B " + escaped(name));
        text(String.join(" ", description));
    }

    /** The end of the help: notes, then examples, which stay as they are written. */
    private void examples(CommandSpec command) {
        List<String> footer = List.of(command.usageMessage().footer());
        int examples = footer.indexOf(FlagHelp.EXAMPLES);
        int notes = examples < 0 ? footer.size() : examples;
        footer.subList(0, notes).forEach(this::text);
        if (examples >= 0) {
            line(".PP");
            text(FlagHelp.EXAMPLES);
            line(".PP");
            line(".nf");
            footer.subList(examples + 1, footer.size()).forEach(this::text);
            line(".fi");
        }
    }

    private void section(String name) {
        line(".SH " + name);
    }

    /** An empty one ends a paragraph. */
    private void text(String text) {
        String plain = escaped(text.replace("%n", "").replace("%%", "%"));
        boolean isRequest = plain.startsWith(".") || plain.startsWith("'");
        line(plain.isBlank() ? ".PP" : (isRequest ? "\\&" : "") + plain);
    }

    private static String escaped(String text) {
        return text.replace("\\", "\\e").replace("-", "\\-");
    }

    private void line(String line) {
        page.append(line).append('\n');
    }
}
