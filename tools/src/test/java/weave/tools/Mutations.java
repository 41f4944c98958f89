package weave.tools;

import java.util.List;
import java.util.Random;

/** Damages valid text for fuzz tests. */
public final class Mutations {
    private Mutations() {}

    /**
     * Applies up to four random edits.
     *
     * @param tokens inserted whole or repeated: the format's delimiters and extreme values
     */
    public static String of(String valid, List<String> tokens, Random random) {
        StringBuilder text = new StringBuilder(valid);
        for (int edits = 1 + random.nextInt(4); edits > 0; edits--) {
            int at = random.nextInt(text.length() + 1);
            int end = Math.min(text.length(), at + random.nextInt(8));
            String token = tokens.get(random.nextInt(tokens.size()));
            switch (random.nextInt(6)) {
                case 0 -> text.delete(at, end);
                case 1 -> text.replace(at, end, token);
                case 2 -> text.insert(at, token);
                case 3 -> text.insert(at, (char) random.nextInt(256));
                case 4 -> text.insert(at, token.repeat(1 << random.nextInt(13)));
                default -> text.setLength(at);
            }
        }
        return text.toString();
    }
}
