package weave.core.sleeve;

import weave.core.frame.FrameClass;

/** Chooses whether the underlay may fragment a frame's datagram. Pure. */
public final class PathDecision {
    private PathDecision() {}

    /**
     * @param frameClass of {@link FrameClass}
     * @param fragmentsPass whether the neighbour has confirmed the fragmentation test
     * @return {@link SleeveLayout#DF} or {@link SleeveLayout#NON_DF}
     */
    public static int decide(int frameClass, boolean fragmentsPass) {
        boolean isDf =
                frameClass == FrameClass.IPV4_DF || frameClass == FrameClass.IPV4 && !fragmentsPass;
        return isDf ? SleeveLayout.DF : SleeveLayout.NON_DF;
    }
}
