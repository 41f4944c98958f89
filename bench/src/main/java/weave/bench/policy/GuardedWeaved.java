package weave.bench.policy;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import weave.bench.carrier.Carrier;
import weave.bench.carrier.Ends;
import weave.bench.carrier.Weaved;
import weave.bench.lab.Lab;
import weave.bench.lab.Side;

/**
 * Our daemons with policies in force.
 *
 * @param program the path of weaved
 * @param flags flags for both sides, beyond that for the policies
 */
public record GuardedWeaved(String name, String program, List<String> flags, ManyPolicies policies)
        implements Carrier {
    @Override
    public List<String> programs() {
        return List.of(program);
    }

    @Override
    public List<String> versionCommand() {
        return List.of(program, "--version");
    }

    @Override
    public Ends up(Lab lab) {
        return enforce(lab, name, program, flags, policies.yaml());
    }

    /** Starts the daemons with a policy file of this content. */
    static Ends enforce(Lab lab, String name, String program, List<String> flags, String yaml) {
        Path file = lab.write(Side.LEFT, "policy.yaml", yaml);
        List<String> all = new ArrayList<>(flags);
        all.add("--policy=" + file);
        return Weaved.attaching(name, program, all).up(lab);
    }
}
