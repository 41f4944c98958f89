package weave.tools.host.firewall;

import java.util.List;

/** What the host lets pass between interfaces, for those who only look. */
public final class ForwardRules {
    private ForwardRules() {}

    /**
     * A rule a line, as {@code iptables -S FORWARD} has them; nothing if there is no iptables, and
     * why if it cannot be asked.
     */
    public static String listed() {
        if (!Commands.exist("iptables")) {
            return "";
        }
        try {
            return Commands.run(List.of("iptables", "-w", "5", "-S", "FORWARD"), "");
        } catch (FirewallException unknown) {
            return unknown.getMessage();
        }
    }
}
