package weave.tools.host.firewall;

import static weave.linux.netlink.NetfilterConstants.NF_INET_FORWARD;
import static weave.linux.netlink.NetfilterConstants.NF_INET_LOCAL_IN;
import static weave.linux.netlink.NetfilterConstants.NF_INET_LOCAL_OUT;
import static weave.linux.netlink.NetfilterConstants.NF_INET_POST_ROUTING;
import static weave.linux.netlink.NetfilterConstants.NF_INET_PRE_ROUTING;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * One table as {@code iptables-save} writes it.
 *
 * <pre>
 *   *nat
 *   :POSTROUTING ACCEPT [0:0]      a chain
 *   :WEAVE - [0:0]
 *   -A POSTROUTING -j WEAVE        a rule
 *   COMMIT
 * </pre>
 *
 * <p>{@code iptables -S} lists the same chains as {@code -P POSTROUTING ACCEPT} and {@code -N
 * WEAVE}.
 */
public final class SavedRules {
    /** The base chains of iptables, by hook. */
    public static final Map<Integer, String> BUILT_IN_CHAINS =
            Map.of(
                    NF_INET_PRE_ROUTING, "PREROUTING",
                    NF_INET_LOCAL_IN, "INPUT",
                    NF_INET_FORWARD, "FORWARD",
                    NF_INET_LOCAL_OUT, "OUTPUT",
                    NF_INET_POST_ROUTING, "POSTROUTING");

    private static final String RULE = "-A ";
    private static final String POLICY = "-P ";
    private static final String NEW_CHAIN = "-N ";

    /** A comment has up to 255 characters, and each may be escaped. */
    private static final int QUOTED_LENGTH_MAX = 512;

    private final Map<String, List<String>> chains = new LinkedHashMap<>();
    private final Set<String> dropping = new HashSet<>();
    private int madeChains;

    private SavedRules() {}

    static SavedRules parse(String text) {
        SavedRules saved = new SavedRules();
        for (String line : lines(text)) {
            if (line.startsWith(":")) {
                saved.declare(line.substring(1));
            } else if (line.startsWith(POLICY)) {
                saved.declare(line.substring(POLICY.length()));
            } else if (line.startsWith(NEW_CHAIN)) {
                saved.declare(line.substring(NEW_CHAIN.length()) + " -");
            } else if (line.startsWith(RULE)) {
                String[] words = line.substring(RULE.length()).split(" ", 2);
                saved.chains
                        .computeIfAbsent(words[0], _ -> new ArrayList<>())
                        .add(words.length < 2 ? "" : words[1]);
            }
        }
        return saved;
    }

    /** A chain's name, then its policy if it is built in and "-" otherwise. */
    private void declare(String declaration) {
        String[] words = declaration.split(" ", -1);
        chains.computeIfAbsent(words[0], _ -> new ArrayList<>());
        if (words.length > 1 && words[1].equals("DROP")) {
            dropping.add(words[0]);
        }
        madeChains += words.length > 1 && words[1].equals("-") ? 1 : 0;
    }

    /**
     * Other programs' comments may hold line breaks, which iptables-save prints as they are. They
     * become blanks, so that a comment is never taken for a rule or a chain.
     */
    private static List<String> lines(String text) {
        List<String> lines = new ArrayList<>();
        for (int start = 0, at = 0; start < text.length(); at++) {
            if (at == text.length() || text.charAt(at) == '\n') {
                lines.add(text.substring(start, at).replace('\n', ' ').replace('\r', ' '));
                start = at + 1;
            } else if (text.startsWith(" \"", at) && text.startsWith(RULE, start)) {
                at = closingQuote(text, at + 1);
            }
        }
        return lines;
    }

    /** Returns {@code opening} if that quote does not begin a string. */
    private static int closingQuote(String text, int opening) {
        int end = Math.min(text.length(), opening + QUOTED_LENGTH_MAX);
        for (int at = opening + 1; at < end; at += text.charAt(at) == '\\' ? 2 : 1) {
            if (text.charAt(at) == '"') {
                boolean endsWord = at + 1 == text.length() || text.charAt(at + 1) <= ' ';
                return endsWord ? at : opening;
            }
        }
        return opening;
    }

    boolean hasChain(String chain) {
        return chains.containsKey(chain);
    }

    public Set<String> chains() {
        return Collections.unmodifiableSet(chains.keySet());
    }

    /** The rules of all chains, as {@link #rules} returns them. */
    public Map<String, List<String>> byChain() {
        return Collections.unmodifiableMap(chains);
    }

    /** The rules of a chain, in order, without its name; empty if there is none of that name. */
    public List<String> rules(String chain) {
        return chains.getOrDefault(chain, List.of());
    }

    /** Whether a chain drops what none of its rules has decided about. */
    public boolean drops(String chain) {
        return dropping.contains(chain);
    }

    /** The same, or whether it has a rule that drops everything. */
    boolean dropsByDefault(String chain) {
        return drops(chain) || rules(chain).contains("-j DROP");
    }

    /** The rules that lead to a chain, in whole. */
    List<String> referring(String chain) {
        List<String> referring = new ArrayList<>();
        chains.forEach((from, rules) ->
                rules.stream()
                        .filter(rule -> leadsTo(" " + rule, chain))
                        .forEach(rule -> referring.add(RULE + from + " " + rule)));
        return referring;
    }

    private static boolean leadsTo(String rule, String chain) {
        return rule.endsWith(" -j " + chain) || rule.endsWith(" -g " + chain);
    }

    /** How much somebody put there: rules, and chains of their own. */
    int count() {
        return madeChains + chains.values().stream().mapToInt(List::size).sum();
    }
}
