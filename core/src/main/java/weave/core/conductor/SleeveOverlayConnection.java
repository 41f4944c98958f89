package weave.core.conductor;

import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import weave.core.engine.ConnectionCounters;
import weave.core.engine.SleeveConnection;
import weave.core.overlay.FrameCipher;
import weave.core.overlay.FrameTunnel;
import weave.core.overlay.OverlayConnection;
import weave.core.overlay.OverlayException;
import weave.core.overlay.OverlayStatus;
import weave.core.overlay.OverlayTraffic;
import weave.core.sleeve.SleeveLayout;
import weave.core.udp.UdpAddress;

/**
 * The control thread's end of a sleeve connection: every call becomes a command for the conductor.
 */
final class SleeveOverlayConnection implements OverlayConnection {
    private final ConnectionCommands commands;
    private final ConductedConnection conducted;
    private final FrameCipher cipher;

    /**
     * @param cipher {@code null} if frames go in clear
     */
    SleeveOverlayConnection(
            ConnectionCommands commands, ConductedConnection conducted, FrameCipher cipher) {
        this.commands = commands;
        this.conducted = conducted;
        this.cipher = cipher;
    }

    @Override
    public void confirm() {
        commands.confirm(conductor -> conductor.confirm(conducted));
    }

    @Override
    public void repeatHeartbeat() {
        if (commands.isAlive()) {
            commands.tell(conducted::repeatHeartbeat);
        }
    }

    @Override
    public void checkDelivery() {
        commands.tell(() -> conducted.checkDelivery(System.nanoTime()));
    }

    @Override
    public void control(int tag, byte[] payload) {
        if (commands.isAlive()) {
            commands.tell(() -> conducted.control(tag, payload, System.nanoTime()));
        }
    }

    @Override
    public void carry(boolean carries) {
        commands.tell(() -> conducted.carry(carries, System.nanoTime()));
    }

    @Override
    public void stop() {
        commands.stop(conductor -> conductor.stop(conducted));
    }

    @Override
    public int underlayMtu() {
        boolean isKnown = conducted.isEstablished();
        int headers = SleeveLayout.udpOverhead(conducted.sleeve().isIpv6());
        return isKnown ? conducted.sleeve().path().maxPayload() + headers : 0;
    }

    @Override
    public boolean hasHeard() {
        return conducted.hasHeard();
    }

    @Override
    public Optional<InetSocketAddress> udpAddress() {
        return Optional.ofNullable(conducted.sleeve().path().remoteAddress().toSocketAddress());
    }

    @Override
    public Optional<FrameTunnel> tunnel(int socket, Consumer<String> onEnd)
            throws OverlayException {
        return Optional.of(new SleeveTunnel(commands, conducted, socket, onEnd));
    }

    @Override
    public OverlayStatus status() {
        SleeveConnection sleeve = conducted.sleeve();
        Map<String, String> details = new LinkedHashMap<>();
        UdpAddress remote = sleeve.path().remoteAddress();
        if (!remote.isNone()) {
            details.put("udp", remote.toString());
        }
        if (cipher != null) {
            details.put("cipher", cipher.name());
        }
        conducted.limitCause().addTo(details);
        String lanes = conducted.laneStatus();
        if (!lanes.isEmpty()) {
            details.put(SleeveOverlay.LANES_DETAIL, lanes);
        }
        OverlayStatus status =
                new OverlayStatus(
                        "sleeve",
                        conducted.isEstablished(),
                        sleeve.path().limit(),
                        cipher != null,
                        traffic(sleeve.counters()),
                        details);
        return status.withLoss(conducted.lossPerMille(System.nanoTime()));
    }

    private static OverlayTraffic traffic(ConnectionCounters counters) {
        return new OverlayTraffic(
                counters.datagramsSent(),
                counters.bytesSent(),
                counters.datagramsReceived(),
                counters.bytesReceived());
    }
}
