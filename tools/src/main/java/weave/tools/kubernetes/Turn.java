package weave.tools.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.function.LongSupplier;

/**
 * Has one daemon of the cluster at a time do what is one's work, by a Lease. Whoever dies with it
 * keeps it until nobody has seen it change for a while, each by his own clock.
 */
final class Turn {
    private static final Duration LASTS = Duration.ofMinutes(1);

    private final SharedObjects lease;
    private final String self;
    private final Duration lasts;
    private final LongSupplier clockNanos;
    private String seen = "";
    private long seenNanos;

    Turn(SharedObjects lease, String self, LongSupplier clockNanos) {
        this(lease, self, LASTS, clockNanos);
    }

    Turn(SharedObjects lease, String self, Duration lasts, LongSupplier clockNanos) {
        this.lease = lease;
        this.self = self;
        this.lasts = lasts;
        this.clockNanos = clockNanos;
    }

    /** Takes it if nobody has it. */
    boolean take() throws IOException {
        JsonNode now = lease.read();
        String version = version(now);
        String holder = now.at("/spec/holderIdentity").asText("");
        if (!version.equals(seen)) {
            seen = version;
            seenNanos = clockNanos.getAsLong();
        }
        boolean isFree =
                holder.isEmpty()
                        || holder.equals(self)
                        || clockNanos.getAsLong() - seenNanos > lasts.toNanos();
        return isFree && lease.change(held(version, self)).isPresent();
    }

    /** Leaves it to others; whoever else has it by now keeps it. */
    void pass() throws IOException {
        JsonNode now = lease.read();
        if (now.at("/spec/holderIdentity").asText("").equals(self)) {
            lease.change(held(version(now), ""));
        }
    }

    private ObjectNode held(String version, String holder) {
        String time = Instant.now().truncatedTo(ChronoUnit.MICROS).toString();
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        patch.putObject("metadata").put("resourceVersion", version);
        patch.putObject("spec")
                .put("holderIdentity", holder)
                .put("leaseDurationSeconds", Math.max(1, lasts.toSeconds()))
                .put("acquireTime", time)
                .put("renewTime", time);
        return patch;
    }

    private static String version(JsonNode lease) {
        return lease.at("/metadata/resourceVersion").asText("");
    }
}
