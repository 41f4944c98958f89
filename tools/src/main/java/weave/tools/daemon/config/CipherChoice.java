package weave.tools.daemon.config;

/** The value of {@code --frame-cipher}: the first cipher that sleeve offers its neighbours. */
public enum CipherChoice {
    /** AEGIS-128L where this host runs it at full speed, then as {@link #AES_GCM}. */
    AUTO,
    /** AES-256-GCM with weaved peers, the NaCl secretbox with Weave Net's. */
    AES_GCM,
    /** The NaCl secretbox with every peer. */
    SECRET_BOX
}
