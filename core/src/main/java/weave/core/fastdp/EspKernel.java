package weave.core.fastdp;

import java.net.InetAddress;
import java.util.List;

/**
 * A kernel that encrypts VXLAN between hosts by ESP in transport mode. From the first {@link
 * #receive} of a path to its {@link #close(EspPath)}, VXLAN in clear is neither sent on it nor
 * taken.
 *
 * <p>Unless they say otherwise, methods are called on one thread, and may wait for the kernel.
 */
public interface EspKernel extends AutoCloseable {
    /**
     * The mark of packets that the kernel is to encrypt, or has decrypted. It is Weave Net's,
     * because others' rules may know it.
     */
    int MARK = 0x20000;

    /** Why this kernel can encrypt nothing; empty if it can. May be called on any thread. */
    String trouble();

    /**
     * Whether it supports an IPv6 underlay; if not, such connections use sleeve. May be called on
     * any thread.
     */
    default boolean carriesIpv6() {
        return false;
    }

    /**
     * Whether the firewall rules of a path are missing and cannot be restored, so that the path
     * must not be used. May be called on any thread.
     */
    default boolean lacksRules(EspPath path) {
        return false;
    }

    /**
     * Begins to receive under a further key.
     *
     * @param key of {@link weave.core.overlay.EspKeys#KEY_LENGTH} bytes, not kept
     * @return the SPI that the sender shall use with it
     */
    int receive(EspPath path, byte[] key) throws EspException;

    /**
     * The highest packet number that has arrived under an SPI; the sender numbers its packets from
     * 1.
     */
    long arrived(EspPath path, int spi) throws EspException;

    /** Receives nothing more under an SPI. */
    void stopReceiving(EspPath path, int spi);

    /**
     * Sends under a key from now on.
     *
     * @param key of {@link weave.core.overlay.EspKeys#KEY_LENGTH} bytes, not kept
     */
    void send(EspPath path, int spi, byte[] key) throws EspException;

    /** Removes an SPI under which we have sent before: all that was sent under it has left. */
    void stopSending(EspPath path, int spi);

    /** Removes everything that belongs to a path. Harmless if there is nothing. */
    void close(EspPath path);

    /**
     * Takes over the keys that a predecessor has left for one address, so that {@link
     * #dropPredecessors} keeps them.
     *
     * @return their paths, to be closed; empty if there are none
     */
    default List<EspPath> adopt(InetAddress remoteIp, int udpPort) {
        return List.of();
    }

    /**
     * Removes what a predecessor of this process has left so that its paths could go on meanwhile.
     */
    void dropPredecessors();

    /** The same for the keys of one address. */
    default void dropPredecessor(InetAddress remoteIp) {}

    /** Restores what others may have changed; called every few seconds. */
    void look();

    /** Leaves what is in the kernel there, to go on until the next start takes it over. */
    @Override
    void close();
}
