package weave.tools.policy.report;

import java.util.Set;
import java.util.TreeSet;

/** Adds the groups of both ends' hosts to an explanation, if any policy selects by group. */
final class GroupNotes {
    private GroupNotes() {}

    static Explanation annotate(Explanation plain, PolicyState state, ConnectionEnd... ends) {
        if (state.policies().hostGroups().isEmpty()) {
            return plain;
        }
        Explanation result = plain;
        for (ConnectionEnd end : ends) {
            if (end.workload().isPresent()) {
                String groups =
                        end.workload()
                                .get()
                                .hostGroups()
                                .map(GroupNotes::text)
                                .orElse("is not known to be a member, so its groups are unknown");
                result = result.with("note: the host of " + end.label() + " " + groups);
            }
        }
        return result;
    }

    private static String text(Set<String> groups) {
        return groups.isEmpty()
                ? "is in no group"
                : (groups.size() == 1 ? "is in group " : "is in groups ")
                        + String.join(", ", new TreeSet<>(groups));
    }
}
