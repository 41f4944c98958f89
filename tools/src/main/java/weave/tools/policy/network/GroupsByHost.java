package weave.tools.policy.network;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import weave.gossip.membership.Member;

/**
 * The response to {@code GET /policy/groups}: the members' groups by the nickname under which flows
 * record a container's host. A nickname that members of different groups share is left out.
 */
public record GroupsByHost(Map<String, Set<String>> groups) {
    public static final GroupsByHost NONE = new GroupsByHost(Map.of());

    static GroupsByHost of(List<Member> members) {
        Map<String, Set<String>> groups = new TreeMap<>();
        Set<String> ambiguous = new HashSet<>();
        for (Member member : members) {
            String host = member.nickName();
            if (member.isLive()
                    && !groups.computeIfAbsent(host, _ -> new TreeSet<>(member.groups()))
                            .equals(Set.copyOf(member.groups()))) {
                ambiguous.add(host);
            }
        }
        groups.keySet().removeAll(ambiguous);
        return new GroupsByHost(groups);
    }

    String toJson() {
        return new JsonMapper().valueToTree(groups).toString();
    }

    /**
     * @throws IOException if it is malformed
     */
    public static GroupsByHost fromJson(String json) throws IOException {
        return new GroupsByHost(
                new JsonMapper().readValue(json, new TypeReference<Map<String, Set<String>>>() {}));
    }

    /** Empty if the host is not known to be a member. */
    public Optional<Set<String>> groupsOf(String host) {
        return Optional.ofNullable(groups.get(host));
    }
}
