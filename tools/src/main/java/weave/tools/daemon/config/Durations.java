package weave.tools.daemon.config;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Times as operators write them: {@code 500ms}, {@code 1m30s}, {@code 1.5 s}, {@code 5}. */
public final class Durations {
    private static final String NUMBER = "([0-9]{1,9}(?:\\.[0-9]{1,9})?)";
    private static final String UNIT =
            "(ms|msecs?|milliseconds?|s|secs?|seconds?|m|mins?|minutes?|h|hrs?|hours?)";
    private static final Pattern BARE = Pattern.compile(NUMBER);
    private static final Pattern PART = Pattern.compile(NUMBER + " ?" + UNIT + "(?![a-z]) ?");
    private static final Pattern WHOLE = Pattern.compile("(?:" + PART.pattern() + ")+");

    private Durations() {}

    /**
     * A number without a unit counts seconds.
     *
     * @return empty if it is none
     */
    public static Optional<Duration> parse(String text) {
        String lower = text.toLowerCase(Locale.ROOT);
        if (isBare(text)) {
            return Optional.of(times(lower, Duration.ofSeconds(1)));
        }
        if (!WHOLE.matcher(lower).matches()) {
            return Optional.empty();
        }
        Duration sum = Duration.ZERO;
        Matcher part = PART.matcher(lower);
        while (part.find()) {
            sum = sum.plus(times(part.group(1), unit(part.group(2))));
        }
        return Optional.of(sum);
    }

    /** Whether it is a number without a unit. */
    public static boolean isBare(String text) {
        return BARE.matcher(text).matches();
    }

    private static Duration unit(String name) {
        return switch (name.charAt(0)) {
            case 'h' -> Duration.ofHours(1);
            case 's' -> Duration.ofSeconds(1);
            default ->
                    name.startsWith("ms") || name.startsWith("mil")
                            ? Duration.ofMillis(1)
                            : Duration.ofMinutes(1);
        };
    }

    private static Duration times(String number, Duration unit) {
        BigDecimal nanos = new BigDecimal(number).multiply(BigDecimal.valueOf(unit.toNanos()));
        return Duration.ofNanos(nanos.longValue());
    }
}
