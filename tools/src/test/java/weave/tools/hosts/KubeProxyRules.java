package weave.tools.hosts;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A host's iptables rules in the form that kube-proxy writes, with one backend per service. */
final class KubeProxyRules {
    /** weaved moves its ACCEPT to the top of filter's FORWARD, so mangle has the DROP too. */
    private static final String FILTER =
            """
            *mangle
            -A FORWARD -m conntrack --ctstate INVALID -j DROP
            COMMIT
            *filter
            :KUBE-FORWARD - [0:0]
            -I FORWARD -m comment --comment "kubernetes forwarding rules" -j KUBE-FORWARD
            -A KUBE-FORWARD -m conntrack --ctstate INVALID -j DROP
            -A KUBE-FORWARD -m mark --mark 0x4000/0x4000 -j ACCEPT
            -A KUBE-FORWARD -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
            COMMIT
            """;

    private static final String NAT =
            """
            *nat
            :KUBE-MARK-MASQ - [0:0]
            :KUBE-POSTROUTING - [0:0]
            :KUBE-SERVICES - [0:0]
            -I PREROUTING -m comment --comment "kubernetes service portals" -j KUBE-SERVICES
            -I POSTROUTING -m comment --comment "kubernetes postrouting rules" -j KUBE-POSTROUTING
            -A KUBE-MARK-MASQ -j MARK --set-xmark 0x4000/0x4000
            -A KUBE-POSTROUTING -m mark ! --mark 0x4000/0x4000 -j RETURN
            -A KUBE-POSTROUTING -j MARK --set-xmark 0x4000/0x0
            -A KUBE-POSTROUTING -j MASQUERADE --random-fully
            """;

    static final int SERVICE_PORT = 80;

    private final StringBuilder services = new StringBuilder();
    private char suffix = 'A';

    /** Adds a TCP and a UDP service whose backend is a container's {@link EchoServer}. */
    KubeProxyRules service(String address, Container backend) {
        for (String protocol : List.of("tcp", "udp")) {
            String chain = String.valueOf(suffix++).repeat(16);
            services.append(serviceRules(chain, protocol, address, backend.ip()));
        }
        return this;
    }

    /** Publishes a container's server at an address of the host, without source NAT. */
    KubeProxyRules hostPort(String address, Container backend) {
        for (String protocol : List.of("tcp", "udp")) {
            services.append(
                    "-A PREROUTING -d %s/32 -p %s --dport %d -j DNAT --to-destination %s:%d\n"
                            .formatted(
                                    address,
                                    protocol,
                                    SERVICE_PORT,
                                    backend.ip(),
                                    EchoServer.PORT));
        }
        return this;
    }

    void installOn(Host host) throws IOException {
        Path file = host.folder().resolve("kube-proxy.rules");
        Files.writeString(file, FILTER + NAT + services + "COMMIT\n");
        host.namespace().run("iptables-restore", "--wait", "--noflush", file.toString()).orFail();
        host.namespace()
                .run("sysctl", "net.ipv4.ip_forward=1", "net.bridge.bridge-nf-call-iptables=1")
                .orFail();
    }

    private static String serviceRules(
            String suffix, String protocol, String address, String backend) {
        return """
        :KUBE-SVC-%1$s - [0:0]
        :KUBE-SEP-%1$s - [0:0]
        -A KUBE-SERVICES -d %3$s/32 -p %2$s -m %2$s --dport %5$d \
        -m comment --comment "default/echo:%2$s cluster IP" -j KUBE-SVC-%1$s
        -A KUBE-SVC-%1$s -j KUBE-SEP-%1$s
        -A KUBE-SEP-%1$s -s %4$s/32 -j KUBE-MARK-MASQ
        -A KUBE-SEP-%1$s -p %2$s -m %2$s -j DNAT --to-destination %4$s:%6$d
        """
                .formatted(suffix, protocol, address, backend, SERVICE_PORT, EchoServer.PORT);
    }
}
