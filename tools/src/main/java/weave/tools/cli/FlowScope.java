package weave.tools.cli;

import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;
import weave.gossip.text.PlainText;
import weave.tools.daemon.config.Durations;
import weave.tools.flows.model.FlowQuery;

/** The options of every command that reads flows. */
final class FlowScope {
    @Option(
            names = {"-n", "--namespace"},
            paramLabel = "<name>",
            description = "Only this Kubernetes namespace or Compose project.")
    String namespace = "";

    @Option(
            names = "--since",
            paramLabel = "<duration>",
            converter = Seconds.class,
            description = "Length of the period, such as 30s, 5m or 1h. [1h]")
    int sinceSeconds = FlowQuery.SINCE_SECONDS_MAX;

    /** Parses {@code --since}. */
    static final class Seconds implements ITypeConverter<Integer> {
        @Override
        public Integer convert(String text) {
            return Durations.parse(PlainText.value(text))
                    .map(Duration::toSeconds)
                    .filter(seconds -> seconds > 0 && seconds <= FlowQuery.SINCE_SECONDS_MAX)
                    .map(Long::intValue)
                    .orElseThrow(() ->
                            new TypeConversionException(
                                    "'" + text + "': want 1s to 1h, such as 30s or 5m"));
        }
    }
}
