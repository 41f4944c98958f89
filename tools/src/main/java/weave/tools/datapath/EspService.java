package weave.tools.datapath;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import weave.tools.daemon.Service;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;
import weave.tools.host.firewall.EspFirewall;

/**
 * Reports why encrypted connections cannot use the fast datapath.
 *
 * @param obstacle why ESP could not be set up; empty if it was, or if encryption is off
 */
public record EspService(EspFirewall firewall, Supplier<String> obstacle) implements Service {
    private static final String SLEEVE = "encrypted connections use sleeve";

    @Override
    public String name() {
        return "encryption";
    }

    @Override
    public List<Finding> findings() {
        Optional<String> trouble = firewall.trouble();
        if (trouble.isPresent()) {
            return List.of(rulesMissing(trouble.get()));
        }
        String cause = obstacle.get();
        return cause.isEmpty() ? List.of() : List.of(unavailable(cause));
    }

    private static Finding unavailable(String cause) {
        return Finding.warn(
                Reasons.ESP_UNAVAILABLE,
                "esp",
                SLEEVE + " instead of the fast datapath: " + cause,
                "provide the kernel module esp4 and iptables or nft, then restart weaved;"
                        + " or set --encrypted-datapath=sleeve");
    }

    private static Finding rulesMissing(String trouble) {
        return Finding.fail(
                Reasons.ESP_RULES_MISSING,
                "iptables",
                SLEEVE + ", because the ESP rules cannot be restored: " + trouble,
                "repair iptables or nft");
    }
}
