package weave.tools.datapath;

import java.util.List;
import weave.tools.daemon.Service;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;
import weave.tools.host.firewall.EspFirewall;

/** Reports ESP rules that were removed and cannot be restored. */
public record EspRulesService(EspFirewall firewall) implements Service {
    @Override
    public String name() {
        return "encryption";
    }

    @Override
    public List<Finding> findings() {
        return firewall.trouble().stream()
                .map(trouble ->
                        Finding.fail(
                                Reasons.ESP_RULES_MISSING,
                                "iptables",
                                "encrypted connections use sleeve, because the ESP rules"
                                        + " cannot be restored: "
                                        + trouble,
                                "repair iptables or nft"))
                .toList();
    }
}
