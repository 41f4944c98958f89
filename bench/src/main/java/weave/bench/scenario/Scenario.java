package weave.bench.scenario;

import java.util.Locale;
import java.util.function.IntFunction;
import weave.gossip.crypto.AegisFrameCiphers;

/** The scenarios that can be measured in memory. */
public enum Scenario {
    ENCODE(
            "encoding frames into unencrypted sleeve datagrams, batched up to the path MTU",
            true,
            frameLength -> new EncodeWork(frameLength)),
    DECODE(
            "decoding frames from unencrypted sleeve datagrams",
            true,
            frameLength -> new DecodeWork(frameLength)),
    SEAL(
            "in-place XSalsa20-Poly1305 sealing, one frame per datagram (libsodium if available)",
            false,
            frameLength -> new SealWork(frameLength, Sealing.SECRET_BOX)),
    OPEN(
            "in-place XSalsa20-Poly1305 opening, including a copy that restores the ciphertext",
            false,
            frameLength -> new OpenWork(frameLength, Sealing.SECRET_BOX)),
    SEAL_JAVA(
            "XSalsa20-Poly1305 sealing in pure Java",
            false,
            frameLength -> new SealWork(frameLength, Sealing.SECRET_BOX_JAVA)),
    OPEN_JAVA(
            "XSalsa20-Poly1305 opening in pure Java",
            false,
            frameLength -> new OpenWork(frameLength, Sealing.SECRET_BOX_JAVA)),
    SEAL_AES(
            "AES-256-GCM sealing (OpenSSL if available)",
            false,
            frameLength -> new SealWork(frameLength, Sealing.AES_GCM)),
    SEAL_AES_SHARED(
            "AES-256-GCM sealing split between two threads, as with multiple queues",
            false,
            frameLength -> new SharedSealWork(frameLength, Sealing.sharedSealer(2))),
    OPEN_AES(
            "AES-256-GCM opening, one frame per datagram",
            false,
            frameLength -> new OpenWork(frameLength, Sealing.AES_GCM)),
    SEAL_AES_JAVA(
            "AES-256-GCM sealing with the JDK",
            false,
            frameLength -> new SealWork(frameLength, Sealing.AES_GCM_JAVA)),
    OPEN_AES_JAVA(
            "AES-256-GCM opening with the JDK",
            false,
            frameLength -> new OpenWork(frameLength, Sealing.AES_GCM_JAVA)),
    SEAL_AEGIS(
            "AEGIS-128L sealing with libsodium, the default between two weaved peers",
            false,
            frameLength -> new SealWork(frameLength, Sealing.AEGIS)),
    OPEN_AEGIS(
            "AEGIS-128L opening with" + " libsodium",
            false,
            frameLength -> new OpenWork(frameLength, Sealing.AEGIS)),
    FORWARD(
            "MAC learning, lookup and the forwarding decision for a captured frame",
            true,
            frameLength -> new ForwardWork(frameLength)),
    CUT(
            "segmenting a TCP GSO frame for an MTU of 1376, including checksums",
            true,
            frameLength -> new CutWork(Frames.tcpSuper(frameLength))),
    CUT_UDP(
            "segmenting a UDP GSO frame for an MTU of 1376, including checksums",
            true,
            frameLength -> new CutWork(Frames.udpSuper(frameLength))),
    JOIN(
            "verifying TCP segments and coalescing them into a GSO frame",
            true,
            frameLength -> new JoinWork(Frames.tcpSuper(frameLength))),
    JOIN_UDP(
            "verifying UDP segments and coalescing them into a GSO frame",
            true,
            frameLength -> new JoinWork(Frames.udpSuper(frameLength))),
    CHECKSUM(
            "the Internet checksum of a frame", true, frameLength -> new ChecksumWork(frameLength)),
    COMPLETE(
            "completing a partial UDP checksum in place",
            true,
            frameLength -> new CompleteWork(frameLength)),
    FRAGMENT(
            "fragmenting an IPv4 frame for an MTU of 1376",
            true,
            frameLength -> new FragmentWork(frameLength)),
    ENGINE(
            "the full in-memory path: learn, forward, encode; decode, learn, forward",
            true,
            frameLength -> new EngineWork(frameLength, Sealing.CLEAR)),
    ENGINE_SEALED(
            "the full in-memory path with XSalsa20-Poly1305",
            false,
            frameLength -> new EngineWork(frameLength, Sealing.SECRET_BOX)),
    ENGINE_AES(
            "the full in-memory path with AES-256-GCM",
            false,
            frameLength -> new EngineWork(frameLength, Sealing.AES_GCM)),
    ENGINE_AEGIS(
            "the full in-memory path with AEGIS-128L",
            false,
            frameLength -> new EngineWork(frameLength, Sealing.AEGIS));

    private final String summary;
    private final boolean allocationFree;
    private final IntFunction<Work> preparation;

    Scenario(String summary, boolean allocationFree, IntFunction<Work> preparation) {
        this.summary = summary;
        this.allocationFree = allocationFree;
        this.preparation = preparation;
    }

    /** The name of its command. */
    public String verb() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public String summary() {
        return summary;
    }

    /**
     * Tells whether the work looks only at headers, so that bytes per second would mean nothing.
     */
    boolean headersOnly() {
        return this == DECODE || this == FORWARD;
    }

    /** Whether this host has the library and the CPU instructions that the work needs. */
    public boolean isAvailable() {
        boolean needsAegis = this == SEAL_AEGIS || this == OPEN_AEGIS || this == ENGINE_AEGIS;
        return !needsAegis || AegisFrameCiphers.ifAvailable().isPresent();
    }

    /** Tells whether the work must not allocate a single byte of heap. */
    public boolean allocationFree() {
        return allocationFree;
    }

    /**
     * Sets the work up.
     *
     * @param frameLength from {@link Frames#LENGTH_MIN} to {@link Frames#LENGTH_MAX}, in bytes
     */
    Work prepare(int frameLength) {
        return preparation.apply(frameLength);
    }
}
