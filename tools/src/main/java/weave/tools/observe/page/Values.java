package weave.tools.observe.page;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.util.List;
import java.util.Map;

/**
 * The values of the state, with the names that the page knows them by. A field that has its usual
 * value, such as false or an empty list, is left out. Hosts are meant by their numbers.
 */
final class Values {
    private static final ObjectMapper MAPPER =
            JsonMapper.builder()
                    .defaultPropertyInclusion(
                            JsonInclude.Value.construct(
                                    JsonInclude.Include.NON_DEFAULT, JsonInclude.Include.ALWAYS))
                    .build();

    private Values() {}

    static String json(Object value) {
        try {
            return MAPPER.writeValueAsString(value);
        } catch (JsonProcessingException impossible) {
            throw new AssertionError(impossible);
        }
    }

    /** This host. */
    record Self(
            String host,
            String version,
            boolean encryption,
            String range,
            String domain,
            String bridge,
            boolean ready,
            long since) {}

    /**
     * A host.
     *
     * @param id never that of another host, as long as the daemon runs
     * @param weaved whether it has what only weaved has
     * @param gone when it was lost; 0 if it is there
     * @param addresses its share of the range, in percent
     */
    record Host(int id, String name, boolean weaved, long since, long gone, double addresses) {}

    /**
     * Where a host's connections are not as usual.
     *
     * @param only to whom it is connected, where that is shorter than {@code missing}
     * @param why by number
     * @param partial whether only {@code missing} and {@code pending} are known
     * @param limited whether it is to have fewer connections than others
     */
    record Links(
            List<Integer> missing,
            List<Integer> only,
            List<Integer> pending,
            List<Integer> sleeve,
            List<Integer> clear,
            Map<String, String> why,
            boolean partial,
            boolean limited) {}

    /** A container, or the host's own addresses. */
    record Container(
            String name,
            String namespace,
            List<String> addresses,
            List<String> names,
            @JsonProperty("host") boolean isHost) {}

    /** Something that is wrong. */
    record Finding(
            String reason,
            String level,
            String subject,
            String text,
            String advice,
            long since,
            List<Integer> hosts,
            boolean advisory) {}

    /** Something that has changed. */
    record News(long at, String text, String level, List<Integer> hosts) {}

    /** What a reader gets first. */
    record State(String build, long at, Map<String, Object> set) {}

    /** What has changed since. */
    record Change(long at, @JsonInclude Map<String, Object> set, @JsonInclude List<String> del) {}
}
