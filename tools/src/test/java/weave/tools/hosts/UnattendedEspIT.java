package weave.tools.hosts;

import java.util.List;
import weave.testkit.InKernelLab;
import weave.testkit.Soak;

/** Forwarding without a daemon, in ESP. */
@Soak
@InKernelLab
class UnattendedEspIT extends UnattendedCases {
    @Override
    List<String> flags(Host host) {
        return List.of("--datapath=vxlan", PasswordFiles.write(host, "correct horse"));
    }
}
