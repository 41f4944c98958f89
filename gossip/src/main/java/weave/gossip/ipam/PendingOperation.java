package weave.gossip.ipam;

/**
 * An operation that waits for something, tried again whenever the ring changes and from time to
 * time.
 */
interface PendingOperation {
    /** The ident for which the operation wants something. */
    String ident();

    /** Tries the operation; returns whether it is over, with success or without. */
    boolean attempt();

    /** One line that says what the operation waits for. */
    String waitingFor();

    /** Fails the operation unless it is answered; returns whether it is over. */
    boolean refuse(IpamException reason);

    /** Gives the operation up. */
    void cancel();
}
