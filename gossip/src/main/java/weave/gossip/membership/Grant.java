package weave.gossip.membership;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * What a token gives its hosts besides their role. Their certificates carry it.
 *
 * @param groups sorted, for policies to select
 * @param absence present for ephemeral hosts: the absence after which their membership ends
 */
public record Grant(List<String> groups, Optional<Duration> absence) {
    public static final Grant NONE = new Grant(List.of(), Optional.empty());
    public static final int GROUPS_MAX = 16;

    private static final long ABSENCE_SECONDS_MAX = Duration.ofDays(3650).toSeconds();
    private static final Pattern GROUP = Pattern.compile("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");

    public Grant {
        groups = groups.stream().distinct().sorted().toList();
    }

    /** Checks values from an operator or from the network. */
    public static Grant of(List<String> groups, Optional<Duration> absence)
            throws MembershipException {
        if (!groups.stream().allMatch(GROUP.asMatchPredicate())) {
            throw new MembershipException(
                    "a group's name has up to 63 lower-case letters, digits and inner hyphens");
        }
        Grant grant = new Grant(groups, absence);
        if (grant.groups.size() > GROUPS_MAX) {
            throw new MembershipException("a host can be in at most " + GROUPS_MAX + " groups");
        }
        return grant;
    }

    public boolean isEphemeral() {
        return absence.isPresent();
    }

    static Grant read(FieldReader in) throws MembershipException {
        long seconds = Math.clamp(in.i64(), 0, ABSENCE_SECONDS_MAX);
        List<String> groups = new ArrayList<>();
        for (int left = in.u8(); left > 0; left--) {
            groups.add(in.text());
        }
        return of(groups, Optional.of(Duration.ofSeconds(seconds)).filter(Duration::isPositive));
    }

    void write(FieldWriter out) {
        out.i64(absence.orElse(Duration.ZERO).toSeconds()).u8(groups.size());
        groups.forEach(out::text);
    }
}
