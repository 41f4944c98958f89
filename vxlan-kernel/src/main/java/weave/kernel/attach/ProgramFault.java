package weave.kernel.attach;

import java.util.Optional;
import weave.kernel.tc.Hook;

/**
 * One of the daemon's programs was missing from a link, or another program ran before it.
 *
 * @param link the link's name
 * @param isMissing whether the program was not attached; otherwise it was preceded
 * @param other the other program at that hook, such as "BPF program agent"; empty if a missing
 *     program has no successor
 * @param obstacle why the fault persists; empty if it is repaired
 */
public record ProgramFault(
        String link,
        Hook hook,
        ProgramSlot.Role role,
        boolean isMissing,
        Optional<String> other,
        Optional<String> obstacle) {}
