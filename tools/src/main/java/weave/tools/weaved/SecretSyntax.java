package weave.tools.weaved;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import weave.tools.daemon.config.Argument;
import weave.tools.daemon.config.UsageException;
import weave.tools.daemon.config.WrittenArguments;
import weave.tools.membership.join.TokenText;
import weave.tools.support.EditDistance;

/**
 * Rejects a mistyped {@code --password} before the parser can take the secret for a peer or for the
 * value of another flag, which would be logged. No message quotes a value.
 */
public final class SecretSyntax {
    private static final String PASSWORD = "password";
    private static final Set<String> FLAGS = Set.of("--password", "-password");
    private static final Set<String> SYNONYMS =
            Set.of("pw", "pwd", "pass", "passwd", "passphrase", "secret");
    private static final String WANTED = "write --password='<text>'";

    /** Leading dashes, then a name. */
    private static final Pattern NAME = Pattern.compile("(-*)([A-Za-z0-9_-]*)");

    private static final Pattern EMBEDDED =
            Pattern.compile("(?i)passw(or)?d\\s*=|(^|\\s)--?password\\s");
    private static final Pattern HOSTS =
            Pattern.compile("(?:[A-Za-z0-9._:,-]|\\[[0-9a-fA-F.]*:[0-9a-fA-F:.]+\\])++");

    /** An IPv4 address, a name of three labels or more, or a host with a port. */
    private static final Pattern ADDRESS = Pattern.compile("[^.]+(\\.[^.]+){2,}\\.?|.+:[0-9]+");

    private final CommandSpec spec;
    private final Predicate<String> resolves;
    private final List<Argument> arguments;
    private final List<String> warnings = new ArrayList<>();

    private SecretSyntax(CommandSpec spec, Predicate<String> resolves, List<Argument> arguments) {
        this.spec = spec;
        this.resolves = resolves;
        this.arguments = arguments;
    }

    /**
     * Checks the arguments of {@code weave launch}.
     *
     * @return warnings about forms that are accepted but ambiguous
     * @throws UsageException for a mistake
     */
    public static List<String> check(WrittenArguments written) {
        return check(written, Flags.spec(), SecretSyntax::resolves);
    }

    static List<String> check(
            WrittenArguments written, CommandSpec spec, Predicate<String> resolves) {
        for (Argument argument : written.arguments()) {
            if (TokenText.isIn(argument.text())) {
                throw new UsageException(
                        argument.located("a token is only for `weave join <token>`"));
            }
        }
        SecretSyntax syntax = new SecretSyntax(spec, resolves, written.arguments());
        int at = 0;
        while (at < syntax.arguments.size()) {
            at = syntax.checkFrom(at) + 1;
        }
        return List.copyOf(syntax.warnings);
    }

    /** The values of {@code --password}, mistyped or not, with the rest of their lines. */
    static List<String> suspectedSecrets(WrittenArguments written) {
        List<String> secrets = new ArrayList<>();
        boolean isSuspect = false;
        boolean isValueNext = false;
        for (Argument argument : written.arguments()) {
            String text = argument.text();
            String name = name(text);
            if (isValueNext || (isSuspect && argument.continuesLine() && !text.startsWith("--"))) {
                if (isValueNext || !ADDRESS.matcher(text).matches()) {
                    secrets.add(text.replaceFirst("^=", ""));
                }
                isValueNext = false;
            } else {
                isSuspect = resemblesPassword(name, 2);
                String rest = text.substring(text.indexOf(name) + name.length());
                isValueNext = isSuspect && rest.isEmpty();
                if (isSuspect && !rest.isEmpty()) {
                    secrets.add(rest.substring(1));
                    isSuspect = !argument.isQuoted();
                }
            }
        }
        return secrets;
    }

    /** An unknown option for an error message: its name, without anything that may be a value. */
    public static String optionName(String argument) {
        Matcher name = NAME.matcher(argument);
        String shown = name.lookingAt() ? name.group() : "";
        String lower = shown.toLowerCase(Locale.ROOT);
        if (lower.matches("-+password.+") && !lower.matches("-+password(s|[-_]?file)")) {
            return "--password...";
        }
        // As in -psecret.
        return shown.matches("-[pP].+") ? shown.substring(0, 2) + "..." : shown;
    }

    static boolean resolves(String host) {
        try {
            return InetAddress.getAllByName(host).length > 0;
        } catch (UnknownHostException _) {
            return false;
        }
    }

    /** Checks one argument, with its value if it is a flag; returns the last index consumed. */
    private int checkFrom(int at) {
        Argument argument = arguments.get(at);
        String[] parts = argument.text().split("=", 2);
        if (FLAGS.contains(parts[0])) {
            return parts.length == 2 ? checkAfterValue(at, parts[1]) : checkSeparateValue(at);
        }
        OptionSpec option = spec.optionsMap().get(parts[0]);
        if (option == null) {
            rejectMisspelling(argument, at + 1 < arguments.size());
        }
        rejectEmbedded(argument);
        boolean takesNext =
                option != null
                        && parts.length == 1
                        && option.arity().min() > 0
                        && at + 1 < arguments.size()
                        && !arguments.get(at + 1).text().startsWith("-");
        if (!takesNext) {
            return at;
        }
        rejectEmbedded(arguments.get(at + 1));
        return at + 1;
    }

    private int checkSeparateValue(int at) {
        if (at + 1 == arguments.size()) {
            return at;
        }
        Argument flag = arguments.get(at);
        Argument value = arguments.get(at + 1);
        if (value.text().startsWith("=") && !value.isQuoted()) {
            throw mistake(flag, "--password: no space may precede the =");
        }
        if (flag.word() != null && !value.continuesLine()) {
            if (flag.word().isBeforeComment()) {
                throw mistake(flag, "--password: a comment follows instead of a value");
            }
            warnings.add(
                    flag.located(
                            "--password has no value on its line, so the next word is the"
                                    + " password; "
                                    + WANTED));
        }
        return checkAfterValue(at + 1, value.text());
    }

    /**
     * In a file, a word after an unquoted password is either a peer, as on a command line, or the
     * rest of a password that contains a blank. A host name stays a peer even if it does not
     * resolve, because a host may boot before its name server. After an empty password that would
     * run unencrypted, so there it must be known.
     */
    private int checkAfterValue(int at, String password) {
        Argument value = arguments.get(at);
        if (value.isQuoted()
                || at + 1 == arguments.size()
                || !arguments.get(at + 1).continuesLine()) {
            return at;
        }
        String next = arguments.get(at + 1).text();
        if (next.equals("--") || spec.optionsMap().containsKey(next.split("=", 2)[0])) {
            return at;
        }
        if (!isHostName(next) || (password.isEmpty() && !isKnownHost(next))) {
            throw mistake(
                    value,
                    password.isEmpty()
                            ? "--password: no space may follow the ="
                            : "--password: the next word is neither a flag nor a host, and a"
                                    + " password with spaces needs quotes");
        }
        warnings.add(
                value.located(
                        "the word after the unquoted password is taken as a peer; " + WANTED));
        return at;
    }

    private static boolean isHostName(String word) {
        return !word.startsWith("-") && !word.startsWith(",") && HOSTS.matcher(word).matches();
    }

    private boolean isKnownHost(String word) {
        String first = word.split(",", 2)[0];
        return ADDRESS.matcher(first).matches() || resolves.test(first);
    }

    private static void rejectMisspelling(Argument argument, boolean hasNext) {
        String text = argument.text();
        String name = name(text);
        if (text.startsWith("-")) {
            if (resemblesPassword(name, 2) || name.toLowerCase(Locale.ROOT).startsWith(PASSWORD)) {
                throw mistake(argument, "Unknown option: '" + optionName(text) + "'");
            }
            return;
        }
        // Without dashes it may be a peer, such as passport, pw:6783 or password.example.org.
        String rest = text.substring(name.length());
        boolean isAssignment = rest.startsWith("=") && resemblesPassword(name, 2);
        boolean isKey =
                (rest.isEmpty() ? hasNext : rest.matches("(?s)[:\\s].*"))
                        && name.length() > "secret".length()
                        && resemblesPassword(name, 1);
        if (isAssignment || isKey) {
            throw mistake(argument, "'" + name + "' is neither a flag nor a peer");
        }
    }

    private static void rejectEmbedded(Argument argument) {
        if (EMBEDDED.matcher(argument.text()).find()) {
            throw mistake(argument, "a password is part of another argument");
        }
    }

    private static String name(String text) {
        Matcher name = NAME.matcher(text);
        return name.lookingAt() ? name.group(2) : "";
    }

    private static boolean resemblesPassword(String name, int editsMax) {
        String plain = name.toLowerCase(Locale.ROOT).replaceFirst("^weave[-_]", "");
        return SYNONYMS.contains(plain) || EditDistance.isAtMost(editsMax, plain, PASSWORD);
    }

    private static UsageException mistake(Argument argument, String problem) {
        return new UsageException(argument.located(problem + "; " + WANTED));
    }
}
