package weave.tools.datapath.uplink;

import java.util.Optional;

/**
 * What an operator can decide about the uplink.
 *
 * @param device the interface; empty for that of the default route
 * @param mode to start in; empty for the best that it has
 * @param isModeForced whether the operator has named the mode, so that it is never changed
 * @param chunkSize in bytes; 0 for the size that is safe with every driver
 * @param megabytesMax the budget for packet memory
 * @param force whether the XDP program of somebody else is taken off it
 */
public record UplinkSettings(
        Optional<String> device,
        Optional<UplinkMode> mode,
        boolean isModeForced,
        int chunkSize,
        int megabytesMax,
        boolean force) {}
