package weave.tools.host.firewall;

import java.util.ArrayList;
import java.util.List;

/**
 * What Weave Net's policy controller leaves on a node when weaved takes its place: chains that drop
 * what comes from pods that it does not know, and sets of addresses. Nobody would look after them.
 */
final class PolicyLeftovers {
    private static final String TABLE = "filter";
    private static final String CHAINS = "WEAVE-NPC";
    private static final String SETS = "weave-";
    private static final String OWN_CONTAINERS = "weaver-no-masq-local";
    private static final int TRIES = 5;
    private static final int PAUSE_MILLIS = 100;

    private final Iptables iptables;
    private final String bridge;

    PolicyLeftovers(Iptables iptables, String bridge) {
        this.iptables = iptables;
        this.bridge = bridge;
    }

    /**
     * Removes them.
     *
     * @return whether there were any
     * @throws FirewallException if the chains cannot be removed
     */
    boolean remove() {
        SavedRules saved = iptables.save(TABLE);
        List<String> chains =
                saved.chains().stream().filter(chain -> chain.startsWith(CHAINS)).toList();
        if (chains.isEmpty()) {
            return false;
        }
        List<String> lines = new ArrayList<>();
        for (String chain : saved.chains()) {
            if (!chains.contains(chain)) {
                saved.rules(chain).stream()
                        .filter(this::isOfController)
                        .forEach(rule -> lines.add("-D " + chain + " " + rule));
            }
        }
        chains.forEach(chain -> lines.add("-F " + chain));
        chains.forEach(chain -> lines.add("-X " + chain));
        WantedTable.script(TABLE, lines).ifPresent(iptables::restore);
        if (Commands.exist("ipset")) {
            removeSets();
        }
        return true;
    }

    private boolean isOfController(String rule) {
        String toBridge = "-o " + bridge + " ";
        return rule.matches(".*-j " + CHAINS + "[A-Z-]*")
                || rule.equals(toBridge + "-j DROP")
                || rule.startsWith(toBridge) && rule.contains("-j NFLOG --nflog-group 86");
    }

    /** Some sets have others as members, and the kernel lets go of a rule's set a little later. */
    private static void removeSets() {
        for (int i = 0; i < TRIES; i++) {
            List<String> left =
                    Commands.run(List.of("ipset", "list", "-n"), "")
                            .lines()
                            .filter(set -> set.startsWith(SETS) || set.equals(OWN_CONTAINERS))
                            .filter(set -> !isDestroyed(set))
                            .toList();
            if (left.isEmpty()) {
                return;
            }
            try {
                Thread.sleep(PAUSE_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    private static boolean isDestroyed(String set) {
        try {
            Commands.run(List.of("ipset", "destroy", set), "");
            return true;
        } catch (FirewallException _) {
            return false;
        }
    }
}
