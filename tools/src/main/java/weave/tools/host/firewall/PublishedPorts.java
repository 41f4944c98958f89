package weave.tools.host.firewall;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import weave.kernel.link.Links;
import weave.linux.LinuxException;
import weave.tools.host.InterfaceSettings;
import weave.tools.support.FileTrouble;

/**
 * Forwards ports of the host to containers, for Podman's {@code --publish}: netavark leaves that to
 * the plugin. The rules exist only while a port is published. They are saved under {@code /run}, so
 * that the next daemon maintains them. Thread-safe.
 *
 * <pre>
 *   nat     PREROUTING, OUTPUT   packets to a local address: to WEAVE-PORTS
 *           WEAVE-PORTS          DNAT, one rule for each port
 *           POSTROUTING          to WEAVE-PORTS-MASQ
 *           WEAVE-PORTS-MASQ     masquerades those connections, so that replies pass the host
 *   mangle  PREROUTING           drops what containers send from or to 127.0.0.0/8
 * </pre>
 *
 * <p>Connections to {@code localhost} need {@code route_localnet} on the bridge. Without the mangle
 * rules, that would expose the host's loopback services to containers.
 */
public final class PublishedPorts {
    private static final Logger LOG = System.getLogger("weaved.host");
    private static final String DNAT = "WEAVE-PORTS";
    private static final String MASQUERADE = "WEAVE-PORTS-MASQ";

    private final String bridge;
    private final Path file;
    private final Backend backend;

    /** Like the lines of the file: the name of a container's port, a chain, and a rule. */
    private List<String> entries = List.of();

    /** Whether the kernel's rules may differ from the entries. */
    private boolean isStale;

    private volatile String failure = "";

    /**
     * One published port.
     *
     * @param protocol {@code tcp}, {@code udp} or {@code sctp}
     * @param hostAddress empty or the wildcard address for all of the host's
     */
    public record Mapping(
            String protocol, Optional<InetAddress> hostAddress, int hostPort, int containerPort) {
        /** Only these can be published. */
        public boolean isIpv4() {
            return hostAddress.stream().allMatch(Inet4Address.class::isInstance);
        }
    }

    /** Loads what an earlier daemon of this bridge has published. */
    public PublishedPorts(String bridge) {
        this(bridge, Iptables::ofHost);
    }

    PublishedPorts(String bridge, Supplier<Optional<Iptables>> programs) {
        this.bridge = bridge;
        this.backend = new Backend(NftTable.Kind.PORTS, bridge, programs);
        this.file = Path.of("/run/weave/published-ports-" + bridge);
        if (Files.exists(file)) {
            isStale = true;
            try {
                entries = Files.readAllLines(file);
            } catch (IOException e) {
                LOG.log(Level.WARNING, "cannot read " + file + ": " + FileTrouble.reason(e));
            }
        }
    }

    /**
     * @param port the name of the host's end of the container's veth pair
     * @throws FirewallException if the rules cannot be installed; {@link #withdraw} them then
     */
    public synchronized void publish(String port, InetAddress container, List<Mapping> mappings) {
        if (mappings.isEmpty()) {
            return;
        }
        String address = container.getHostAddress();
        List<String> all = new ArrayList<>(entries);
        for (Mapping mapping : mappings) {
            all.add(
                    "%1$s %2$s %3$s-p %4$s -m %4$s --dport %5$s -j DNAT --to-destination %6$s:%7$s"
                            .formatted(
                                    port,
                                    DNAT,
                                    mapping.hostAddress
                                            .filter(host -> !host.isAnyLocalAddress())
                                            .map(host -> "-d " + host.getHostAddress() + "/32 ")
                                            .orElse(""),
                                    mapping.protocol,
                                    mapping.hostPort,
                                    address,
                                    mapping.containerPort));
        }
        all.add(
                "%s %s -d %s/32 -m conntrack --ctstate DNAT -j MASQUERADE"
                        .formatted(port, MASQUERADE, address));
        entries = all;
        apply();
    }

    /** Removes a container's rules, if it has any. After a failure {@link #maintain} retries. */
    public synchronized void withdraw(String port) {
        if (retain(entries.stream().filter(entry -> !portOf(entry).equals(port)).toList())) {
            maintain();
        }
    }

    /** Removes the rules of containers that are gone, and restores rules that others removed. */
    public synchronized void maintain() {
        if (entries.isEmpty() && !isStale) {
            return;
        }
        try {
            List<String> present =
                    entries.stream()
                            .map(PublishedPorts::portOf)
                            .distinct()
                            .filter(Links::isThere)
                            .toList();
            retain(entries.stream().filter(entry -> present.contains(portOf(entry))).toList());
            if (isStale || backend.hasChanged()) {
                apply();
            } else {
                // A recreated bridge has lost the setting.
                setRouteLocalnet(true);
            }
        } catch (FirewallException | LinuxException e) {
            if (!e.getMessage().equals(failure)) {
                failure = e.getMessage();
                LOG.log(Level.WARNING, "cannot update published ports: " + failure);
            }
        }
    }

    /** Why the last {@link #maintain} failed. Does not block. */
    public Optional<String> failure() {
        return Optional.of(failure).filter(text -> !text.isEmpty());
    }

    /** Removes all rules, for a reset. */
    synchronized void clear() {
        retain(List.of());
        maintain();
    }

    /** Returns whether that removed an entry. */
    private boolean retain(List<String> remaining) {
        boolean isChanged = remaining.size() != entries.size();
        entries = remaining;
        isStale |= isChanged;
        return isChanged;
    }

    private void apply() {
        isStale = true;
        try {
            if (entries.isEmpty()) {
                uninstall();
                Files.deleteIfExists(file);
            } else {
                backend.select();
                Path next = file.resolveSibling(file.getFileName() + ".new");
                Files.move(Files.write(next, entries), file, StandardCopyOption.ATOMIC_MOVE);
                install();
                setRouteLocalnet(true);
            }
        } catch (IOException e) {
            throw new FirewallException("cannot write " + file + ": " + FileTrouble.reason(e));
        }
        isStale = false;
        failure = "";
    }

    private void install() {
        backend.recordMark();
        backend.establish(
                () -> NftPortRules.table(bridge, rules(DNAT), rules(MASQUERADE)),
                iptables -> iptables.establishAll(tables()));
        backend.dropObsoleteTable();
    }

    private void uninstall() {
        setRouteLocalnet(false);
        backend.remove(iptables ->
                tables().stream().flatMap(table -> iptables.remove(table).stream()).toList());
    }

    private void setRouteLocalnet(boolean isOn) {
        // In a container /proc/sys is often read-only. The host's other addresses still work.
        InterfaceSettings.setRouteLocalnet(bridge, isOn);
    }

    /** In the form that iptables-save prints. */
    private List<WantedTable> tables() {
        List<String> guards =
                List.of(
                        "-d 127.0.0.0/8 -i " + bridge + " -j DROP",
                        "-s 127.0.0.0/8 -i " + bridge + " -j DROP");
        List<String> toDnat = List.of("-m addrtype --dst-type LOCAL -j " + DNAT);
        return List.of(
                new WantedTable(
                        "mangle",
                        true,
                        Map.of(),
                        Map.of(),
                        Map.of("PREROUTING", guards),
                        Sharing.NONE),
                new WantedTable(
                        "nat",
                        true,
                        Map.of(DNAT, rules(DNAT), MASQUERADE, rules(MASQUERADE)),
                        Map.of(),
                        Map.of(
                                "PREROUTING", toDnat,
                                "OUTPUT", toDnat,
                                "POSTROUTING", List.of("-o " + bridge + " -j " + MASQUERADE)),
                        Sharing.NONE));
    }

    private List<String> rules(String chain) {
        return entries.stream()
                .map(entry -> entry.split(" ", 3))
                .filter(fields -> fields.length == 3 && fields[1].equals(chain))
                .map(fields -> fields[2])
                .toList();
    }

    private static String portOf(String entry) {
        return entry.split(" ", 2)[0];
    }
}
