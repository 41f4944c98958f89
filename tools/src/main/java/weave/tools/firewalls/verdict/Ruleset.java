package weave.tools.firewalls.verdict;

/** A firewall's filter rules. Reading them may block, and throws if it fails. */
public interface Ruleset {
    Verdict verdict(Packet packet);

    /** Whether the IPv4 rules have a chain of this name, without firewalld's prefix. */
    boolean hasChain(String chain);
}
