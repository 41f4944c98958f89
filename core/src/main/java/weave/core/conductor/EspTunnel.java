package weave.core.conductor;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import weave.core.fastdp.EspException;
import weave.core.fastdp.EspKernel;
import weave.core.fastdp.EspParameters;
import weave.core.fastdp.EspPath;
import weave.core.fastdp.FastControl;
import weave.core.overlay.OverlayRequest;

/**
 * The encryption of one connection's fast datapath. Each side chooses the key under which it is
 * sent to, and tells the other side. Peers that both know how renew their keys after some time or
 * after very many packets, and also if their keys are gone from the kernel or nothing more arrives.
 * The former key is accepted until the new one is in use.
 *
 * <pre>
 *   us                                             neighbour
 *   key, SPI: ready to receive
 *      ---- SECURITY_ASSOCIATION(nonce, SPI) ---->  sends under it from now on
 *      <---- SECURITY_ASSOCIATION(nonce, SPI) ----  key, SPI: ready to receive
 *   sends under it from now on: heartbeats may start
 * </pre>
 *
 * <p>After construction it is used on the thread of {@link EspTunnels}, but for the methods that
 * say otherwise.
 */
final class EspTunnel {
    private static final Logger LOG = System.getLogger("weaved.fastdp");

    static final long RENEWAL_PACKETS = 1L << 31;

    /**
     * After so many checks without a packet the neighbour may have lost the key, since heartbeats
     * come several times a second.
     */
    static final int SILENT_CHECKS_MAX = 2;

    /**
     * A key without any packet is replaced after this time, because the neighbour may have lost it.
     * The time doubles with each such key, as a firewall may block ESP for good.
     */
    static final long UNUSED_SECONDS_MIN = 30;

    private static final long UNUSED_SECONDS_MAX = 16 * UNUSED_SECONDS_MIN;

    /** More tries for the first key: what refuses it, such as a lock on the filter, may pass. */
    static final int FURTHER_TRIES = 2;

    /** Who wants frames encrypted. Told on the thread of {@link EspTunnels}. */
    interface Owner {
        /** What leaves is encrypted from now on. Called once. */
        void ready();

        /** Nothing can be encrypted for this connection. */
        void failed(String reason);
    }

    private final EspTunnels tunnels;
    private final EspKernel kernel;
    private final EspPath path;
    private final OverlayRequest request;
    private final byte[] sessionKey;
    private final boolean renews;
    private final ControlMessenger messenger;
    private final Owner owner;

    /** SPIs under which we receive, the newest last. */
    private final Deque<Integer> inbound = new ArrayDeque<>();

    /** SPIs under which we send and have sent, the newest last. */
    private final Deque<Integer> outbound = new ArrayDeque<>();

    private long checksOfNewest;

    /** Packets under the newest SPI up to the last check; more than 0 says that it is in use. */
    private long arrivedBefore;

    private int silentChecks;
    private long unusedSeconds = UNUSED_SECONDS_MIN;
    private String lastWarning = "";
    private boolean stopped;

    /**
     * @param request has a session key
     * @param renews whether both sides know how to choose new keys
     */
    EspTunnel(
            EspTunnels tunnels,
            EspPath path,
            OverlayRequest request,
            boolean renews,
            ControlMessenger messenger,
            Owner owner) {
        this.tunnels = tunnels;
        this.kernel = tunnels.kernel();
        this.path = path;
        this.request = request;
        this.sessionKey = request.sessionKey().clone();
        this.renews = renews;
        this.messenger = messenger;
        this.owner = owner;
    }

    InetAddress remoteIp() {
        return path.remoteIp();
    }

    /** See {@link EspKernel#lacksRules}. May be called on any thread. */
    boolean lacksRules() {
        return kernel.lacksRules(path);
    }

    /** The mesh has accepted the connection. May be called on any thread. */
    void confirm() {
        tunnels.tell(() -> receive(FURTHER_TRIES));
    }

    /**
     * The neighbour has told the key and the SPI under which we send to it. May be called on any
     * thread.
     *
     * @param payload untrusted {@link EspParameters}
     */
    void parameters(byte[] payload) {
        tunnels.tell(() -> {
            if (!stopped) {
                send(payload);
            }
        });
    }

    /**
     * Ends the tunnel. Its keys stay in the kernel until the kernel datapath has stopped carrying
     * frames for this connection, so call this after the datapath was told to forget it. May be
     * called on any thread.
     */
    void close() {
        tunnels.tell(() -> {
            stopped = true;
            Arrays.fill(sessionKey, (byte) 0);
        });
        tunnels.afterGrace(() -> kernel.close(path), path.remoteIp());
    }

    /** Chooses the first key, and tries again if it is refused, as nothing leaves before. */
    private void receive(int triesLeft) {
        if (stopped) {
            return;
        }
        try {
            receiveAnew();
            tunnels.later(this::check, tunnels.checkSeconds());
        } catch (EspException e) {
            if (triesLeft == 0) {
                fail(e);
            } else {
                warnOnce("trying again: " + e.getMessage());
                tunnels.later(() -> receive(triesLeft - 1), tunnels.checkSeconds());
            }
        }
    }

    /** Chooses a new key. If it is refused, the next check tries again. */
    private void renew() {
        try {
            receiveAnew();
        } catch (EspException refused) {
            warnOnce("key rotation failed, keeping the current key: " + refused.getMessage());
        }
    }

    /** Chooses the key and the SPI that the neighbour is to use, and tells it. */
    private void receiveAnew() throws EspException {
        byte[] nonce = tunnels.keys().nonce();
        byte[] key = tunnels.keys().derive(sessionKey, nonce, tunnels.self());
        try {
            int spi = kernel.receive(path, key);
            inbound.addLast(spi);
            lastWarning = "";
            checksOfNewest = 0;
            silentChecks = 0;
            arrivedBefore = 0;
            byte[] told = new EspParameters(nonce, spi).toBytes();
            messenger.sendControl(FastControl.SECURITY_ASSOCIATION, told);
        } finally {
            Arrays.fill(key, (byte) 0);
        }
    }

    private void send(byte[] payload) {
        try {
            EspParameters parameters = EspParameters.of(payload);
            if (!outbound.isEmpty() && !renews) {
                return; // Weave Net sends its key once only.
            }
            byte[] key =
                    tunnels.keys().derive(sessionKey, parameters.nonce(), request.remotePeer());
            try {
                kernel.send(path, parameters.spi(), key);
            } finally {
                Arrays.fill(key, (byte) 0);
            }
            outbound.addLast(parameters.spi());
            if (outbound.size() == 1) {
                owner.ready();
            }
        } catch (EspException e) {
            if (outbound.isEmpty() || !renews) {
                fail(e);
            } else {
                warn("cannot install the new key, keeping the previous one: " + e.getMessage());
            }
        }
    }

    /** From time to time: renews the keys that are due and removes those of no use. */
    private void check() {
        if (stopped) {
            return;
        }
        while (outbound.size() > 1) {
            kernel.stopSending(path, outbound.removeFirst());
        }
        try {
            checkInbound();
        } catch (EspException e) {
            fail(e);
            return;
        }
        tunnels.later(this::check, tunnels.checkSeconds());
    }

    private void checkInbound() throws EspException {
        if (inbound.isEmpty()) {
            // The keys were taken out of the kernel, and it refused new ones.
            renew();
            return;
        }
        long arrived = arrivedByNewest();
        if (arrived < 0) {
            return;
        }
        checksOfNewest++;
        silentChecks = arrived == arrivedBefore ? silentChecks + 1 : 0;
        // Packets under the former key have had the time of one check to arrive.
        if (arrivedBefore > 0) {
            while (inbound.size() > 1) {
                kernel.stopReceiving(path, inbound.removeFirst());
            }
        }
        arrivedBefore = arrived;
        if (arrived > 0) {
            unusedSeconds = UNUSED_SECONDS_MIN;
        }
        if (renews && isDue(arrived)) {
            if (arrived == 0) {
                // The neighbour may still use the previous key, so that one stays.
                kernel.stopReceiving(path, inbound.removeLast());
                unusedSeconds = Math.min(2 * unusedSeconds, UNUSED_SECONDS_MAX);
            }
            renew();
        }
    }

    /**
     * Whether the newest key is due to be replaced: it is old, has been used for very many packets,
     * or the neighbour seems to have lost it.
     */
    private boolean isDue(long arrived) {
        long ageSeconds = checksOfNewest * tunnels.checkSeconds();
        if (arrived == 0) {
            return ageSeconds >= unusedSeconds;
        }
        return ageSeconds >= tunnels.renewalSeconds()
                || arrived >= RENEWAL_PACKETS
                || silentChecks >= SILENT_CHECKS_MAX;
    }

    /** Packets under the newest SPI; less than 0 if the keys were gone, and new ones are chosen. */
    private long arrivedByNewest() throws EspException {
        try {
            return kernel.arrived(path, inbound.getLast());
        } catch (EspException gone) {
            if (!renews) {
                throw gone;
            }
            warn("renewing keys: " + gone.getMessage());
            while (!inbound.isEmpty()) {
                kernel.stopReceiving(path, inbound.removeFirst());
            }
            renew();
            return -1;
        }
    }

    private void fail(EspException why) {
        warn(why.getMessage());
        owner.failed("encryption: " + why.getMessage());
    }

    /** Logs a warning, but not the same one again before there is a new key. */
    private void warnOnce(String what) {
        if (!what.equals(lastWarning)) {
            lastWarning = what;
            warn(what);
        }
    }

    private void warn(String what) {
        String peer = request.remotePeer() + "(" + request.nickName() + ")";
        LOG.log(Level.WARNING, "fastdp ->[" + peer + "]: encryption: " + what);
    }
}
