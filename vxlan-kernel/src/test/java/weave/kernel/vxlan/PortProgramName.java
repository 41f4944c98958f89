package weave.kernel.vxlan;

/** Gives tests of the whole datapath the name of its program at a bridge's ports. */
final class PortProgramName {
    private PortProgramName() {}

    static String of(String bridge) {
        return GuestPrograms.programName("weave on " + bridge);
    }
}
