package weave.tools.cli.capture;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import weave.core.peer.PeerName;
import weave.tools.cli.client.ReportClient;
import weave.tools.cli.client.WeaveClient;
import weave.tools.daemon.report.Report;
import weave.tools.support.http.BareHttp;

/** Asks the daemon of this host who has which MAC address. */
public final class DaemonSource implements Directory.Source {
    private final WeaveClient daemon;
    private final String self;

    /**
     * @param self the name of this host's peer
     */
    public DaemonSource(WeaveClient daemon, String self) {
        this.daemon = daemon;
        this.self = self;
    }

    @Override
    public Map<Long, Directory.Owner> ask() throws IOException {
        Map<Long, Directory.Owner> owners = new HashMap<>();
        for (Report.Mac mac : new ReportClient(daemon).macs()) {
            if (!mac.name().equals(self)) {
                owners.put(
                        PeerName.parse(mac.mac()).value(),
                        new Directory.Owner(mac.name(), sender(mac)));
            }
        }
        BareHttp.Reply attached = daemon.attached(List.of());
        if (attached.isSuccess()) {
            Attached.parse(attached.body())
                    .forEach(one -> owners.put(one.mac(), new Directory.Owner(self, one.sender())));
        }
        return owners;
    }

    /** Containers of other hosts have a name only where a runtime has told it. */
    private static Sender sender(Report.Mac mac) {
        String host = mac.nickName().isEmpty() ? mac.name() : mac.nickName();
        return mac.container().isEmpty()
                ? new Sender(host, mac.name())
                : new Sender(mac.container(), "on " + host);
    }
}
