package weave.tools.tune;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import weave.tools.support.AtomicFile;
import weave.tools.support.FileTrouble;
import weave.tools.support.HostException;

/** The systemd unit that applies the same values at boot. The package's postrm removes it too. */
public final class BootUnit {
    public static final String UNIT = "/etc/systemd/system/weave-tune.service";

    private static final String VALUES = "/etc/weave/tune.json";
    private static final String LINK =
            "/etc/systemd/system/multi-user.target.wants/weave-tune.service";

    /**
     * @param peers the addresses that the watchdog probes besides the gateways
     * @param interfaces those of the changes; version 0.2.0 wrote none
     */
    record Saved(List<Change> changes, List<String> peers, List<HardwareIdentity> interfaces) {
        public Saved {
            changes = List.copyOf(changes);
            peers = List.copyOf(peers);
            interfaces = interfaces == null ? List.of() : List.copyOf(interfaces);
        }
    }

    private final HostAccess host;

    public BootUnit(HostAccess host) {
        this.host = host;
    }

    /** Writes and enables the unit. */
    public void write(Path weave, List<Change> changes, List<String> peers) {
        if (!Files.isDirectory(host.path(UNIT).getParent())) {
            throw new HostException(
                    "this host has no systemd: run weave tune --apply --yes from a boot script");
        }
        List<HardwareIdentity> interfaces =
                Change.devices(changes).stream()
                        .map(name -> HardwareIdentity.of(host, name))
                        .toList();
        TuneJson.write(host.path(VALUES), new Saved(changes, peers, interfaces));
        try {
            AtomicFile.replace(host.path(UNIT), unitText(weave));
            Files.createDirectories(host.path(LINK).getParent());
            Files.deleteIfExists(host.path(LINK));
            Files.createSymbolicLink(host.path(LINK), Path.of(UNIT));
        } catch (IOException e) {
            throw new HostException("cannot write " + UNIT + ": " + FileTrouble.reason(e), e);
        }
        reload();
    }

    private static String unitText(Path weave) {
        return """
        # Written by weave tune --persist; weave tune --revert removes it.
        [Unit]
        Description=Host settings for weaved
        Wants=network-online.target
        After=network-online.target
        Before=weaved.service
        ConditionFileIsExecutable=%1$s

        [Service]
        Type=oneshot
        RemainAfterExit=yes
        ExecStart="%1$s" tune --apply-saved

        [Install]
        WantedBy=multi-user.target
        """
                .formatted(weave.toString().replace("%", "%%"));
    }

    public SavedValues read() {
        return new SavedValues(host, TuneJson.read(host.path(VALUES), Saved.class));
    }

    /** Returns whether there was a unit. */
    public boolean remove() {
        try {
            Files.deleteIfExists(host.path(LINK));
            Files.deleteIfExists(host.path(VALUES));
            boolean existed = Files.deleteIfExists(host.path(UNIT));
            if (existed) {
                reload();
            }
            return existed;
        } catch (IOException e) {
            throw new HostException("cannot remove " + UNIT + ": " + FileTrouble.reason(e), e);
        }
    }

    private void reload() {
        if (host.exists("/run/systemd/system")) {
            host.query("systemctl", "daemon-reload");
        }
    }
}
