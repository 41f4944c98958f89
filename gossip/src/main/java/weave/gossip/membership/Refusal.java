package weave.gossip.membership;

import java.util.Arrays;

/** Why a host is not admitted. Only the code is sent, so a refusal reveals no name. */
public enum Refusal {
    KEY_REVOKED("revoked", "the host's key is revoked"),
    CERTIFICATE_INVALID("invalid", "the host's certificate is not valid in this network"),
    TOKEN_UNKNOWN("unknown-token", "the token was not issued by the host at this address"),
    TOKEN_EXPIRED("expired", "the token has expired"),
    TOKEN_USED("used", "the token has been used already"),
    TOKEN_WITHDRAWN("withdrawn", "the token was withdrawn, or its issuer is no administrator now"),
    NAME_TAKEN("name-taken", "a member with another key has the host's peer name"),
    LOG_FULL("full", "the network's membership log is full"),
    OTHER_RING("other-ring", "the host has addresses of a ring that may not be the network's"),
    NOT_STORED("not-stored", "the token's issuer cannot write to its disk"),

    HOST_LEFT("left", "the host has left the network"),
    HOST_EXPIRED("absent", "the host was ephemeral, and its membership has ended"),
    NAME_HAS_GROUPS("groups", "the host's peer name belongs to a member with groups"),
    HOST_OUTDATED("outdated", "the host's version lacks a feature that the network uses"),
    OTHER_GRANT("other-grant", "the host is a member with other groups or another lifetime"),

    /** Stands for the codes of later versions. */
    OTHER("other", "the reason is unknown to this version");

    /** The beginnings of the error of a refused connection. */
    public static final String BY_THIS_HOST = "refused: ";

    public static final String BY_PEER = "refused by the peer: ";

    private final String code;
    private final String text;

    Refusal(String code, String text) {
        this.code = code;
        this.text = text;
    }

    public static Refusal ofCode(String code) {
        return Arrays.stream(values()).filter(one -> one.code.equals(code)).findAny().orElse(OTHER);
    }

    public String code() {
        return code;
    }

    public String text() {
        return text;
    }
}
