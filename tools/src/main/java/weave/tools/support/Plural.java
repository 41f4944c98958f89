package weave.tools.support;

/** Numbers with nouns, for messages. */
public final class Plural {
    private Plural() {}

    /** A number with a noun that has a regular plural. */
    public static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }
}
