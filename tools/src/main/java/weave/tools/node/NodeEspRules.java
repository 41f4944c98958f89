package weave.tools.node;

import java.util.List;
import weave.tools.findings.Finding;
import weave.tools.firewall.EspFirewall;

/** Reports ESP rules that were removed and cannot be restored. */
record NodeEspRules(EspFirewall firewall) implements Service {
    @Override
    public String name() {
        return "encryption";
    }

    @Override
    public List<Finding> findings() {
        return firewall.trouble().stream()
                .map(trouble ->
                        Finding.fail(
                                "EspRulesMissing",
                                "iptables",
                                "unencrypted VXLAN from peers' addresses may be accepted: "
                                        + trouble,
                                "repair iptables, or restart with --datapath=sleeve"))
                .toList();
    }

    @Override
    public void close() {}
}
