package weave.gossip.wire;

/** The state of an introduction. */
public sealed interface IntroductionResult {
    /** The introduction needs more bytes. */
    record Pending() implements IntroductionResult {}

    /**
     * The introduction has failed, and the connection must be closed.
     *
     * @param reason for log and status; the neighbour never learns it
     * @param passwordMismatch whether different passwords would explain the failure
     */
    record Failed(String reason, boolean passwordMismatch) implements IntroductionResult {
        public Failed(String reason) {
            this(reason, false);
        }
    }

    /**
     * The introduction is complete, and messages may be exchanged.
     *
     * @param version the protocol version, 1 or 2
     * @param remote what the neighbour said of itself
     * @param sessionKey 32 bytes, or {@code null} if the connection is in clear
     * @param encoder encodes all that is sent from now on
     * @param decoder decodes all that arrives from now on; it may hold messages already
     */
    record Done(
            int version,
            Features remote,
            byte[] sessionKey,
            MessageEncoder encoder,
            MessageDecoder decoder)
            implements IntroductionResult {
        /** Leaves the key out, so that it never reaches a log. */
        @Override
        public String toString() {
            return "Done[version "
                    + version
                    + ", "
                    + remote.name()
                    + (sessionKey == null ? "]" : ", encrypted]");
        }
    }
}
