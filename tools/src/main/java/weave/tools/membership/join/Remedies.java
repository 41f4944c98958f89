package weave.tools.membership.join;

import weave.core.peer.PeerName;
import weave.gossip.join.JoinOutcome;
import weave.gossip.membership.Refusal;
import weave.tools.support.TerminalText;

/** What the operator can do when the issuer refuses a host. */
public final class Remedies {
    /** The peer name follows from the machine ID, and is kept in the bridge and the state. */
    public static final String OF_CLONE =
            "run `rm /etc/machine-id; systemd-machine-id-setup` (or change --name), reboot, and"
                    + " join again";

    private static final String NEW_TOKEN = "get a new one with `weave invite` on an administrator";

    private Remedies() {}

    /** Returns an acceptance, and throws for any other outcome. */
    public static JoinOutcome.Accepted accepted(JoinOutcome outcome, String address, PeerName name)
            throws JoinException {
        return switch (outcome) {
            case JoinOutcome.Accepted it -> it;
            case JoinOutcome.Refused it -> throw refused(it.reason(), address, name);
            case JoinOutcome.Failed it ->
                    throw new JoinException(
                            "no certificate from %s: %s; repeat the command with the same token"
                                    .formatted(address, TerminalText.oneLine(it.reason())));
        };
    }

    private static JoinException refused(Refusal reason, String address, PeerName name) {
        String remedy =
                switch (reason) {
                    case TOKEN_EXPIRED, TOKEN_WITHDRAWN -> NEW_TOKEN;
                    case TOKEN_USED -> NEW_TOKEN + "; one for several hosts needs --reusable";
                    case TOKEN_UNKNOWN ->
                            "its issuer has another address, or has lost its state; " + NEW_TOKEN;
                    case NAME_TAKEN, NAME_HAS_GROUPS ->
                            ("if this host has lost its key, run `weave revoke %s` on an"
                                            + " administrator and join again; if it is a clone, %s")
                                    .formatted(name, OF_CLONE);
                    case KEY_REVOKED, CERTIFICATE_INVALID, HOST_LEFT, HOST_EXPIRED ->
                            "run the command again, which makes a new key";
                    case LOG_FULL -> "see `weave invite --help` on --new-network";
                    case NOT_STORED -> "free space there, and repeat this command";
                    case OTHER_RING -> "run `weave check` on the issuer, and repeat this command";
                    case HOST_OUTDATED -> "upgrade weaved here";
                    case OTHER_GRANT ->
                            "to change that, revoke it on an administrator, and join again";
                    case OTHER -> "see the issuer's log, and upgrade weaved here";
                };
        return new JoinException("refused by " + address + ": " + reason.text() + "; " + remedy);
    }
}
