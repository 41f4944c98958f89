package weave.tools.policy.file;

/**
 * A mistake or a doubtful construct in a policy that can still be read.
 *
 * @param position the file and line, followed by ": "
 * @param text the policy, the field and the remedy
 */
public record PolicyProblem(Kind kind, String position, String text) {
    /** In ascending order of severity. */
    public enum Kind {
        /** Legal, but often not what the author meant. The daemon does not report it. */
        DOUBTFUL,

        /** Legal, but a part of the policy is ignored. */
        IGNORED,

        /** The API server would reject it, but the meaning is clear: enforced as written. */
        NONCONFORMING,

        /** The meaning is not clear: the policy is replaced by its {@link Quarantine}. */
        FAULTY
    }

    public boolean isError() {
        return kind == Kind.NONCONFORMING || kind == Kind.FAULTY;
    }

    /** One line. */
    public String message() {
        return PolicyException.oneLine(position + (isError() ? "" : "warning: ") + text);
    }
}
