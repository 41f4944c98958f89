package weave.tools.support;

import java.util.Arrays;

/** The Levenshtein distance, to recognise misspelt names. */
public final class EditDistance {
    private EditDistance() {}

    /** Whether so many insertions, deletions and substitutions turn one text into the other. */
    public static boolean isAtMost(int edits, String one, String other) {
        return Math.abs(one.length() - other.length()) <= edits && between(one, other) <= edits;
    }

    private static int between(String one, String other) {
        int[] row = new int[other.length() + 1];
        Arrays.setAll(row, j -> j);
        for (int i = 1; i <= one.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= other.length(); j++) {
                int replaced = diagonal + (one.charAt(i - 1) == other.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(replaced, Math.min(row[j], row[j - 1]) + 1);
            }
        }
        return row[other.length()];
    }
}
