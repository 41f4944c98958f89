package weave.tools.host.firewall;

import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The kernel lacks a table or an extension that a rule needs. Unlike a held lock or a timeout, that
 * lasts until the operator installs a module.
 */
public final class MissingModuleException extends FirewallException {
    /** How to get the modules of netfilter that RHEL 10's cloud images leave out. */
    public static final String REMEDY =
            "install kernel-modules-extra for the running kernel, or your distribution's"
                    + " equivalent";

    private static final long serialVersionUID = 1L;

    /**
     * The exit status is the same as for a held lock, so only the text identifies the cause.
     * Versions before 1.8.9 print no warning, and take an unknown target for a chain.
     */
    private static final Pattern EXTENSION =
            Pattern.compile(
                    "(?:Extension |Couldn't (?:load|find) (?:match|target) `)(\\w+)"
                            + "(?:'| revision \\d+ not supported| is not supported)"
                            + "|Chain '(DNAT|MARK|MASQUERADE)' does not exist"
                            + "|unknown option \"(--set-xmark|--to-destination)\"");

    private static final Pattern TABLE = Pattern.compile("unable to initialize table '(\\w+)'");

    MissingModuleException(String program, String missing) {
        super(
                "the kernel lacks a module that "
                        + program
                        + " needs for "
                        + missing
                        + ": "
                        + REMEDY);
    }

    /** The message without the remedy. */
    String lack() {
        return getMessage().replace(": " + REMEDY, "");
    }

    /**
     * Throws if the stderr of a failed {@code iptables-restore} shows a missing module.
     *
     * @return {@code errors}
     */
    static String check(String program, String errors) {
        Matcher table = TABLE.matcher(errors);
        if (table.find()) {
            throw new MissingModuleException(program, "the table " + table.group(1));
        }
        List<String> names =
                EXTENSION
                        .matcher(errors)
                        .results()
                        .map(MissingModuleException::name)
                        .distinct()
                        .toList();
        if (!names.isEmpty()) {
            throw new MissingModuleException(program, String.join(", ", names));
        }
        return errors;
    }

    private static String name(MatchResult found) {
        return IntStream.rangeClosed(1, found.groupCount())
                .mapToObj(found::group)
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow();
    }
}
