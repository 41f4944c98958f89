package weave.tools.weaved;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

class FlagHelpTest {
    /** The short form of --help, two flags that only our programs pass, and a refused one. */
    private static final Set<String> UNLISTED = Set.of("-h", "--reset", "--rehearse", "--awsvpc");

    private final CommandSpec daemon = Flags.spec();

    @Test
    void shouldHaveEachFlagInOneSectionWhenItIsNotHidden() {
        List<String> listed =
                Stream.of(FlagSection.values()).flatMap(one -> one.names().stream()).toList();
        for (OptionSpec option : daemon.options()) {
            assertEquals(
                    option.hidden() ? 0 : 1,
                    listed.stream().filter(List.of(option.names())::contains).count(),
                    "entries of " + option.longestName() + " in FlagSection");
        }
        listed.forEach(name -> assertTrue(daemon.optionsMap().containsKey(name), name));
    }

    @Test
    void shouldNameEverySpellingWhenPrinted() {
        List<String> words = List.of(new FlagHelp().text().split("[\\s=\\[,;.]+", -1));
        for (String name : daemon.optionsMap().keySet()) {
            assertTrue(words.contains(name) || UNLISTED.contains(name), name);
        }
    }

    @Test
    void shouldFitExamplesAndCommonFlagsOnOneScreenWhenPrinted() {
        List<String> lines = new FlagHelp().text().lines().toList();
        lines.forEach(line -> assertTrue(line.length() <= 80, line));
        List<String> first = lines.subList(0, lines.indexOf(FlagSection.MESH.title() + ":"));
        assertTrue(first.containsAll(List.of("Examples:", "Common flags:")), first.toString());
        assertTrue(first.size() <= 36, first.size() + " lines");
    }

    @Test
    void shouldListOnlyHiddenFlagsWhenTheyAreIgnored() {
        String ignored = new FlagHelp().notes().getLast();
        for (String name : ignored.substring(ignored.indexOf("--")).split("[, .]+", 0)) {
            assertTrue(daemon.findOption(name).hidden(), name);
            assertFalse(AbsentServices.named(List.of(name)).isEmpty(), name);
        }
    }

    @Test
    void shouldAcceptFalseWhenAFlagIsShownAsASwitch() {
        for (OptionSpec option : daemon.options()) {
            if (option.arity().min() == 0 && !option.hidden()) {
                assertEquals(Mode.RUN, Flags.parse(option.longestName() + "=false").mode());
            }
        }
    }
}
