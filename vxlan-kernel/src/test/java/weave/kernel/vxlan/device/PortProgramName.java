package weave.kernel.vxlan.device;

/** Gives tests of the whole datapath the name of its program at a bridge's ports. */
public final class PortProgramName {
    private PortProgramName() {}

    public static String of(String bridge) {
        return GuestPrograms.programName("weave on " + bridge);
    }
}
