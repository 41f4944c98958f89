package weave.tools.cli.capture;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import weave.core.peer.PeerName;
import weave.tools.cli.client.ReportClient;
import weave.tools.cli.client.WeaveClient;
import weave.tools.daemon.report.Report;

/** Queries the local daemon for the owners of MAC addresses. */
public final class DaemonMacSource implements MacOwnerCache.Source {
    private final WeaveClient daemon;
    private final String self;

    /**
     * @param self this host's peer name
     */
    public DaemonMacSource(WeaveClient daemon, String self) {
        this.daemon = daemon;
        this.self = self;
    }

    @Override
    public Map<Long, MacOwnerCache.Owner> fetch() throws IOException {
        Map<Long, MacOwnerCache.Owner> owners = new HashMap<>();
        for (Report.Mac mac : new ReportClient(daemon).macs()) {
            if (!mac.name().equals(self)) {
                owners.put(
                        PeerName.parse(mac.mac()).value(),
                        new MacOwnerCache.Owner(mac.name(), sender(mac)));
            }
        }
        for (AttachedContainer one : AttachedContainer.all(daemon)) {
            owners.put(one.mac(), new MacOwnerCache.Owner(self, one.sender()));
        }
        return owners;
    }

    /** Labels a remote container with its name if the daemon knows it, otherwise with its host. */
    private static SenderLabel sender(Report.Mac mac) {
        String host = mac.nickName().isEmpty() ? mac.name() : mac.nickName();
        return mac.container().isEmpty()
                ? new SenderLabel(host, mac.name())
                : new SenderLabel(mac.container(), "on " + host);
    }
}
