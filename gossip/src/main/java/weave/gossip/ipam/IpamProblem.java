package weave.gossip.ipam;

/**
 * A problem of address management that an operator should know of.
 *
 * @param reason a stable code, listed in docs/operating/troubleshooting.md
 * @param isFailure whether traffic or allocation is affected now
 * @param subject an address, a range or a peer
 * @param message one line
 * @param remedy one line
 */
public record IpamProblem(
        String reason, boolean isFailure, String subject, String message, String remedy) {}
