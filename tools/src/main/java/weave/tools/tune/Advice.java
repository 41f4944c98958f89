package weave.tools.tune;

import java.util.List;

/**
 * One recommendation.
 *
 * @param commands shell commands
 * @param flags lines for weaved.conf
 * @param changes those that {@code --apply} makes; none if the operator must act
 * @param obstacle why {@code --apply} leaves it out; empty if nothing stands against it
 */
public record Advice(
        Topic topic,
        String finding,
        String reason,
        List<String> commands,
        List<String> flags,
        List<Change> changes,
        boolean resetsLink,
        String obstacle) {
    static Advice change(
            HostAccess host, Topic topic, String finding, String reason, List<Change> changes) {
        return new Advice(
                topic,
                finding,
                reason,
                changes.stream().map(one -> one.setting().command(host, one.value())).toList(),
                List.of(),
                changes,
                changes.stream().anyMatch(one -> one.setting().mayResetLink(host)),
                "");
    }

    static Advice flags(Topic topic, String finding, String reason, String... flags) {
        return new Advice(topic, finding, reason, List.of(), List.of(flags), List.of(), false, "");
    }

    /** Advice that only the operator follows. */
    static Advice manual(Topic topic, String finding, String reason, String... commands) {
        return new Advice(
                topic, finding, reason, List.of(commands), List.of(), List.of(), false, "");
    }

    Advice blockedBy(String why) {
        return new Advice(topic, finding, reason, commands, flags, List.of(), resetsLink, why);
    }
}
