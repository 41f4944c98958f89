package weave.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import weave.bench.carrier.Carrier;
import weave.bench.carrier.Weaved;

/** The options that say which weaved is measured, and how it is started. */
final class WeavedOptions {
    /** The variant that works in user space only. */
    static final String SLEEVE = "weaved=--datapath=sleeve";

    /**
     * The variant that works in the kernel. Its MTU is the one that a VXLAN device made by hand
     * gets on a link with MTU 1500.
     */
    static final String VXLAN = "vxlan=--datapath=vxlan --mtu=1450";

    private static final Pattern NAMES = Pattern.compile("[A-Za-z0-9][A-Za-z0-9.-]*");

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Mixin private WeavedProgram weaved;

    @Option(
            names = "--variant",
            paramLabel = "<name>=<flags>",
            description =
                    "A named weaved configuration, with its flags separated by spaces. Repeatable."
                            + " [weaved=--datapath=sleeve, and for compare vxlan=--datapath=vxlan"
                            + " --mtu=1450]")
    private List<String> variants = List.of();

    /**
     * Makes a carrier for each variant.
     *
     * @param defaults the variants if none was given
     */
    List<Carrier> carriers(String... defaults) {
        return carriersOf(weaved.path(), "", defaults);
    }

    /** The same with any build, and a suffix for the names. */
    List<Carrier> carriersOf(String program, String suffix, String... defaults) {
        return map((name, flags) -> new Weaved(name + suffix, program, flags), defaults);
    }

    /** Each variant with hosts that join by a token. */
    List<Carrier> members() {
        return map((name, flags) -> encrypted(name + "-members", flags).joining(), SLEEVE);
    }

    /** The variants of {@link #members}, with a password instead. */
    List<Carrier> withPassword() {
        return map(
                (name, flags) -> {
                    List<String> all = new ArrayList<>(flags);
                    all.add("--password=wh4tever");
                    return encrypted(name + "-password", all);
                },
                SLEEVE);
    }

    /** A fallback to sleeve would go unnoticed if both sides of a ratio had one. */
    private Weaved encrypted(String name, List<String> flags) {
        return flags.contains("--datapath=vxlan")
                ? Weaved.fast(name, weaved.path(), flags)
                : new Weaved(name, weaved.path(), flags);
    }

    private List<Carrier> map(BiFunction<String, List<String>, Carrier> maker, String... defaults) {
        List<Carrier> carriers = new ArrayList<>();
        for (String variant : variants.isEmpty() ? List.of(defaults) : variants) {
            carriers.add(
                    maker.apply(name(variant, "--variant"), flags(value(variant, "--variant"))));
        }
        return carriers;
    }

    /** Splits flags at the blanks between them. */
    static List<String> flags(String text) {
        return text.isBlank() ? List.of() : List.of(text.strip().split(" +"));
    }

    /** Returns the name in {@code name=value}. */
    String name(String assignment, String option) {
        int end = assignment.indexOf('=');
        if (end < 0 || !NAMES.matcher(assignment.substring(0, end)).matches()) {
            throw new ParameterException(
                    command.commandLine(),
                    option
                            + ": want <name>=..., with a name of letters, digits, dots and dashes,"
                            + " got "
                            + assignment);
        }
        return assignment.substring(0, end);
    }

    /** Returns the value in {@code name=value}. */
    String value(String assignment, String option) {
        return assignment.substring(name(assignment, option).length() + 1);
    }
}
