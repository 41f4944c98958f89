package weave.core.conductor;

import java.util.LinkedHashMap;
import java.util.Map;
import weave.core.bulk.FlowMover;
import weave.core.engine.ConnectionCounters;
import weave.core.engine.FastPath;
import weave.core.fastdp.DirectStatus;
import weave.core.fastdp.FastControl;
import weave.core.fastdp.FastMtu;
import weave.core.overlay.OverlayConnection;
import weave.core.overlay.OverlayStatus;
import weave.core.overlay.OverlayTraffic;
import weave.core.overlay.PathFault;

/**
 * The control thread's end of a fast datapath's connection: every call becomes a command for the
 * conductor.
 */
final class FastOverlayConnection implements OverlayConnection {
    private final ConnectionCommands commands;
    private final ConductedFastPath conducted;
    private final FastCarrier carrier;

    FastOverlayConnection(
            ConnectionCommands commands, ConductedFastPath conducted, FastCarrier carrier) {
        this.commands = commands;
        this.conducted = conducted;
        this.carrier = carrier;
    }

    @Override
    public void confirm() {
        commands.confirm(conductor -> conductor.confirm(conducted));
    }

    @Override
    public void control(int tag, byte[] payload) {
        if (!commands.isAlive()) {
            return;
        }
        EspTunnel tunnel = conducted.tunnel();
        if (tag != FastControl.SECURITY_ASSOCIATION) {
            commands.tell(() -> conducted.control(tag, payload, System.nanoTime()));
        } else if (tunnel != null) {
            tunnel.parameters(payload);
        }
    }

    @Override
    public void carry(boolean carries) {
        commands.tell(() -> conducted.carry(carries));
    }

    @Override
    public void stop() {
        commands.stop(conductor -> conductor.stop(conducted));
    }

    @Override
    public String tooNarrow(int underlayMtu) {
        int needed = neededUnderlay();
        if (underlayMtu >= needed) {
            return "";
        }
        int advised = advised(underlayMtu);
        return "the path MTU is "
                + underlayMtu
                + " bytes, below the required "
                + needed
                + (advised < FastMtu.IPV6_MIN ? "" : ": set --mtu=" + advised + " on every host");
    }

    private int neededUnderlay() {
        return FastMtu.underlay(conducted.limit().required(), conducted.tunnel() != null, isIpv6());
    }

    private int advised(int underlayMtu) {
        return FastMtu.advised(underlayMtu, conducted.tunnel() != null, isIpv6());
    }

    @Override
    public PathFault mtuFault(int underlayMtu) {
        if (underlayMtu < neededUnderlay()) {
            return new PathFault(PathFault.Kind.MTU_TOO_SMALL, advised(underlayMtu));
        }
        return conducted.losesLongFrames()
                ? PathFault.of(PathFault.Kind.MTU_TOO_SMALL)
                : PathFault.NONE;
    }

    @Override
    public boolean hasHeard() {
        return conducted.hasHeard();
    }

    @Override
    public OverlayStatus status() {
        FastPath path = conducted.path();
        Map<String, String> details = new LinkedHashMap<>();
        details.put("vxlan", path.remoteAddress().toString());
        details.put("datapath", carrier.name());
        conducted.limit().cause().addTo(details);
        boolean encrypted = conducted.tunnel() != null;
        if (encrypted) {
            details.put("cipher", "esp-aes-256-gcm");
        }
        String bulk = conducted.bulkStatus();
        if (!bulk.isEmpty()) {
            details.put(FlowMover.DETAIL, bulk);
        }
        DirectStatus direct = conducted.directStatus();
        if (!direct.equals(DirectStatus.OFF)) {
            details.put(DirectStatus.NAME, direct.toString());
        }
        OverlayStatus status =
                new OverlayStatus(
                        direct.equals(DirectStatus.ACTIVE) ? DirectStatus.NAME : "fastdp",
                        conducted.isEstablished(),
                        conducted.limit().mtu(),
                        encrypted,
                        Map.of("fastdp", traffic(path)),
                        details);
        return status.withLoss(conducted.lossPerMille(System.nanoTime()));
    }

    private OverlayTraffic traffic(FastPath path) {
        OverlayTraffic kernel = carrier.traffic(path.remotePeer());
        ConnectionCounters ours = path.counters();
        return kernel.plus(
                new OverlayTraffic(
                        ours.datagramsSent(),
                        ours.bytesSent(),
                        ours.datagramsReceived(),
                        ours.bytesReceived()));
    }

    private boolean isIpv6() {
        return conducted.path().remoteAddress().isIpv6();
    }
}
