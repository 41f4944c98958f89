package weave.tools.tune;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/** The subjects of advice, by which {@code --only} selects it. */
public enum Topic {
    OFFLOADS,
    QUEUES,
    RSS,
    RINGS,
    IRQ,
    GOVERNOR,
    BUFFERS,
    HUGE_PAGES,
    MTU,
    FLAGS,
    BALANCE,
    ALLOWANCES;

    @JsonValue
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
