package weave.tools.released;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies.UpperCamelCaseStrategy;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import weave.bench.WeaveBench;
import weave.tools.cli.WeaveCommand;
import weave.tools.daemon.report.Report;
import weave.tools.daemon.report.ReportSection;
import weave.tools.support.metrics.AllMetrics;
import weave.tools.support.metrics.Series;
import weave.tools.weaved.Flags;

/**
 * Released names that the code alone shows. Several derive from Java identifiers, so a rename would
 * change them silently. {@code ReleasedNamesIT} has those that only a running daemon shows.
 */
class ReleasedNamesTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    @Test
    void shouldKeepCommandsAndFlagsWhenCodeChanges() throws Exception {
        List<String> names = new ArrayList<>();
        addCommand("weaved", commandLine(Flags.class), names);
        addCommand("weave", commandLine(WeaveCommand.class, Map.of()), names);
        addCommand("weave-bench", commandLine(WeaveBench.class), names);
        ReleasedNames.of("commands").assertSameAs(names);
    }

    /** Calls the program's own factory, which is not public. */
    private static CommandLine commandLine(Class<?> program, Object... arguments) throws Exception {
        Method factory =
                Stream.of(program.getDeclaredMethods())
                        .filter(method ->
                                method.getName().equals("commandLine")
                                        && method.getParameterCount() == arguments.length)
                        .findFirst()
                        .orElseThrow();
        factory.setAccessible(true);
        return (CommandLine) factory.invoke(null, arguments);
    }

    private static void addCommand(String path, CommandLine command, List<String> names) {
        names.add(path);
        for (OptionSpec option : command.getCommandSpec().options()) {
            String value = option.arity().min() > 0 ? " VALUE" : "";
            Stream.of(option.names()).forEach(flag -> names.add(path + " " + flag + value));
        }
        command.getSubcommands()
                .forEach((name, below) -> addCommand(path + " " + name, below, names));
    }

    @Test
    void shouldKeepMetricsWhenCodeChanges() throws IOException {
        List<String> names = new ArrayList<>();
        for (Series series :
                AllMetrics.GROUPS.stream()
                        .map(AllMetrics::seriesOf)
                        .flatMap(List::stream)
                        .toList()) {
            names.add(series.name() + " " + series.kind());
            series.labels().forEach(label -> names.add(series.name() + " label " + label));
        }
        ReleasedNames.of("metrics").assertSameAs(names);
    }

    @Test
    void shouldKeepReportKeysWhenCodeChanges() throws Exception {
        List<String> keys = new ArrayList<>();
        for (RecordComponent field : Report.class.getRecordComponents()) {
            if (!field.getName().equals("sections")) {
                addKey(
                        UpperCamelCaseStrategy.INSTANCE.translate(field.getName()),
                        field.getGenericType(),
                        keys);
            }
        }
        ModuleClasses tools = ModuleClasses.of("tools");
        for (Path file : tools.files()) {
            Class<?> type =
                    Class.forName(tools.className(file), false, getClass().getClassLoader());
            if (type.isRecord() && ReportSection.class.isAssignableFrom(type)) {
                addKey(emptySection(type).key(), type, keys);
            }
        }
        ReleasedNames.of("report").assertSameAs(keys);
    }

    private static void addKey(String key, Type type, List<String> keys) {
        keys.add("." + key);
        addKeys("." + key, JSON.constructType(type), keys);
    }

    private static ReportSection emptySection(Class<?> type) throws IOException {
        return (ReportSection) JSON.readValue("{}", type);
    }

    private static void addKeys(String path, JavaType type, List<String> keys) {
        if (type.isContainerType()) {
            if (type.isMapLikeType()) {
                addKeys(path + " key", type.getKeyType(), keys);
            }
            addKeys(path + "[]", type.getContentType(), keys);
        } else if (type.isEnumType()) {
            for (Object value : type.getRawClass().getEnumConstants()) {
                keys.add(path + " = " + JSON.valueToTree(value));
            }
        } else if (type.isRecordType()) {
            for (BeanPropertyDefinition key :
                    JSON.getSerializationConfig().introspect(type).findProperties()) {
                keys.add(path + "." + key.getName());
                addKeys(path + "." + key.getName(), key.getPrimaryType(), keys);
            }
        }
    }

    @Test
    void shouldKeepBenchKeysWhenCodeChanges() throws Exception {
        List<String> keys = new ArrayList<>();
        addKeys("* ", JSON.constructType(weave.bench.report.Report.class), keys);
        for (CommandLine command : commandLine(WeaveBench.class).getSubcommands().values()) {
            if (command.getCommandSpec().findOption("--json") != null) {
                String name = command.getCommandName();
                List<JavaType> results = BenchResults.of(command.getCommand().getClass());
                assertFalse(results.isEmpty(), "found no results of " + name);
                results.forEach(type -> addKeys(name + " .results", type, keys));
            }
        }
        ReleasedNames.of("bench").assertSameAs(keys);
    }

    @Test
    void shouldKeepReasonCodesWhenCodeChanges() throws IOException {
        ReleasedNames.of("reasons").assertSameAs(ReasonCodes.all());
    }

    @Test
    void shouldKeepEnvironmentVariablesWhenCodeChanges() throws IOException {
        ReleasedNames.of("environment").assertSameAs(EnvironmentVariables.all());
    }

    @ParameterizedTest
    @ValueSource(strings = {"native-headers", "core", "xdp", "vxlan-kernel", "gossip"})
    void shouldKeepExportedSignaturesWhenCodeChanges(String module) throws Exception {
        ReleasedNames.of("api-" + module)
                .assertSameAs(ExportedSignatures.of(ModuleClasses.of(module)));
    }

    @Test
    void shouldNameTheLostNameWhenOneIsRenamed(@TempDir Path folder) throws IOException {
        ReleasedNames names =
                new ReleasedNames(Files.write(folder.resolve("names"), List.of("kept", "old")));
        AssertionError failure =
                assertThrows(
                        AssertionError.class, () -> names.assertSameAs(List.of("kept", "renamed")));
        assertTrue(failure.getMessage().endsWith("<old>"), failure.getMessage());
    }
}
