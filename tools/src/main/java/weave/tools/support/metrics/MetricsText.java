package weave.tools.support.metrics;

import io.prometheus.metrics.config.EscapingScheme;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;

/** The page that is scraped. */
public final class MetricsText {
    private static final Logger LOG = System.getLogger("weaved");

    /** As the exposition format wants it told. */
    public static final String CONTENT_TYPE = PrometheusTextFormatWriter.CONTENT_TYPE;

    private static final PrometheusTextFormatWriter WRITER = PrometheusTextFormatWriter.create();

    /**
     * A value without a fraction. Weave Net writes it without a point, and scripts compare with
     * that.
     */
    private static final Pattern WHOLE = Pattern.compile("(?m)^([^#].* -?\\d+)\\.0$");

    private MetricsText() {}

    /** The values of this moment. */
    public static String render(List<MetricGroup> groups) {
        Samples samples = new Samples();
        groups.forEach(group -> collect(group, samples));
        ByteArrayOutputStream page = new ByteArrayOutputStream();
        try {
            WRITER.write(page, samples.snapshots(), EscapingScheme.UNDERSCORE_ESCAPING);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return WHOLE.matcher(page.toString(StandardCharsets.UTF_8)).replaceAll("$1");
    }

    /** A bug in one group leaves its series out, and no others. */
    private static void collect(MetricGroup group, Samples samples) {
        try {
            group.collect(samples);
        } catch (RuntimeException bug) {
            LOG.log(Level.WARNING, "cannot collect the metrics of " + group.title(), bug);
        }
    }
}
