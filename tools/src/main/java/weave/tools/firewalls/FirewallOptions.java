package weave.tools.firewalls;

import picocli.CommandLine.Option;
import weave.tools.daemon.config.Environment;
import weave.tools.daemon.config.FlagGroup;
import weave.tools.daemon.config.NodeConfig;

/** The flag that lets weaved configure the host's firewall. */
public final class FirewallOptions implements FlagGroup<Boolean> {
    static final String FLAG = "--configure-firewall";

    @Option(
            names = FLAG,
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description =
                    "Allow containers' traffic and DNS in firewalld and ufw. Never opens the mesh"
                            + " ports.")
    boolean isOn;

    @Override
    public Boolean settings(NodeConfig node, Environment environment) {
        return isOn;
    }
}
