package weave.bench.kubernetes;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import weave.bench.carrier.ServicePort;
import weave.bench.lab.BenchException;
import weave.bench.lab.Lab;
import weave.bench.lab.Namespace;
import weave.bench.lab.Side;
import weave.gossip.hash.Sha256;

/**
 * The iptables rules of a Kubernetes node: those of kubelet, of kube-proxy 1.34 in iptables mode,
 * and of the portmap plugin without published ports. The rule that drops invalid packets lacks
 * kube-proxy's nfacct counter.
 */
final class NodeRules {
    static final String IPTABLES = "iptables";

    private static final String RESTORE = "iptables-restore";
    private static final String SYSCTL = "sysctl";
    static final List<String> PROGRAMS = List.of(IPTABLES, RESTORE, SYSCTL);

    private static final Path BRIDGE_NETFILTER =
            Path.of("/proc/sys/net/bridge/bridge-nf-call-iptables");
    private static final String POD_RANGE = "10.32.0.0/12";
    private static final String BASE32 = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";
    private static final int BASE32_BITS = 5;
    private static final int CHAIN_HASH_LENGTH = 16;

    private NodeRules() {}

    /** Whether the kernel can pass bridged frames to iptables. */
    static boolean hasBridgeNetfilter() {
        return Files.exists(BRIDGE_NETFILTER);
    }

    /** Replaces the rules of both hosts, and sets the sysctls that a node needs. */
    static void install(Lab lab, Services services) {
        if (!hasBridgeNetfilter()) {
            throw new BenchException(
                    "cannot apply a Kubernetes node's rules to bridged frames: run modprobe"
                            + " br_netfilter");
        }
        Path rules = lab.write(Side.LEFT, "node.rules", text(services));
        for (Side side : Side.values()) {
            Namespace host = lab.host(side);
            host.output(
                    SYSCTL, "-qw", "net.ipv4.ip_forward=1", "net.bridge.bridge-nf-call-iptables=1");
            host.output(RESTORE, rules.toString());
        }
    }

    /** Returns the rules as input for iptables-restore. */
    static String text(Services services) {
        StringBuilder chains = new StringBuilder();
        StringBuilder rules = new StringBuilder();
        for (Services.Service service : services.all()) {
            for (ServicePort port : service.ports()) {
                String name =
                        Services.NAMESPACE + "/" + service.name() + ":" + Services.portName(port);
                String endpoint = Services.BACKEND_IP + ":" + port.backendPort();
                String serviceChain = chain("KUBE-SVC-", name + "tcp");
                String endpointChain = chain("KUBE-SEP-", name + "tcp" + endpoint);
                chains.append(":%s - [0:0]\n:%s - [0:0]\n".formatted(serviceChain, endpointChain));
                rules.append(portRules(name, port, endpoint, serviceChain, endpointChain));
            }
        }
        return tables(chains, rules);
    }

    /** Names a chain as kube-proxy does: by the start of a SHA-256 hash in Base32. */
    static String chain(String prefix, String identity) {
        byte[] hash = Sha256.of(identity.getBytes(StandardCharsets.UTF_8));
        StringBuilder name = new StringBuilder(prefix);
        for (int i = 0; i < CHAIN_HASH_LENGTH; i++) {
            int digit = 0;
            for (int bit = i * BASE32_BITS; bit < (i + 1) * BASE32_BITS; bit++) {
                digit = (digit << 1) | ((hash[bit / Byte.SIZE] >> (7 - bit % Byte.SIZE)) & 1);
            }
            name.append(BASE32.charAt(digit));
        }
        return name.toString();
    }

    private static String tables(CharSequence serviceChains, CharSequence serviceRules) {
        return """
        *mangle
        :PREROUTING ACCEPT [0:0]
        :INPUT ACCEPT [0:0]
        :FORWARD ACCEPT [0:0]
        :OUTPUT ACCEPT [0:0]
        :POSTROUTING ACCEPT [0:0]
        :KUBE-IPTABLES-HINT - [0:0]
        :KUBE-KUBELET-CANARY - [0:0]
        :KUBE-PROXY-CANARY - [0:0]
        COMMIT
        *filter
        :INPUT ACCEPT [0:0]
        :FORWARD ACCEPT [0:0]
        :OUTPUT ACCEPT [0:0]
        :KUBE-EXTERNAL-SERVICES - [0:0]
        :KUBE-FIREWALL - [0:0]
        :KUBE-FORWARD - [0:0]
        :KUBE-KUBELET-CANARY - [0:0]
        :KUBE-NODEPORTS - [0:0]
        :KUBE-PROXY-CANARY - [0:0]
        :KUBE-PROXY-FIREWALL - [0:0]
        :KUBE-SERVICES - [0:0]
        -A INPUT -m conntrack --ctstate NEW \
        -m comment --comment "kubernetes load balancer firewall" -j KUBE-PROXY-FIREWALL
        -A INPUT -m comment --comment "kubernetes health check service ports" -j KUBE-NODEPORTS
        -A INPUT -m conntrack --ctstate NEW -m comment \
        --comment "kubernetes externally-visible service portals" -j KUBE-EXTERNAL-SERVICES
        -A INPUT -j KUBE-FIREWALL
        -A FORWARD -m conntrack --ctstate NEW \
        -m comment --comment "kubernetes load balancer firewall" -j KUBE-PROXY-FIREWALL
        -A FORWARD -m comment --comment "kubernetes forwarding rules" -j KUBE-FORWARD
        -A FORWARD -m conntrack --ctstate NEW \
        -m comment --comment "kubernetes service portals" -j KUBE-SERVICES
        -A FORWARD -m conntrack --ctstate NEW -m comment \
        --comment "kubernetes externally-visible service portals" -j KUBE-EXTERNAL-SERVICES
        -A OUTPUT -m conntrack --ctstate NEW \
        -m comment --comment "kubernetes load balancer firewall" -j KUBE-PROXY-FIREWALL
        -A OUTPUT -m conntrack --ctstate NEW \
        -m comment --comment "kubernetes service portals" -j KUBE-SERVICES
        -A OUTPUT -j KUBE-FIREWALL
        -A KUBE-FIREWALL ! -s 127.0.0.0/8 -d 127.0.0.0/8 \
        -m comment --comment "block incoming localnet connections" \
        -m conntrack ! --ctstate RELATED,ESTABLISHED,DNAT -j DROP
        -A KUBE-FORWARD -m conntrack --ctstate INVALID -j DROP
        -A KUBE-FORWARD -m comment --comment "kubernetes forwarding rules" \
        -m mark --mark 0x4000/0x4000 -j ACCEPT
        -A KUBE-FORWARD -m comment --comment "kubernetes forwarding conntrack rule" \
        -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
        COMMIT
        *nat
        :PREROUTING ACCEPT [0:0]
        :INPUT ACCEPT [0:0]
        :OUTPUT ACCEPT [0:0]
        :POSTROUTING ACCEPT [0:0]
        :CNI-HOSTPORT-DNAT - [0:0]
        :CNI-HOSTPORT-MASQ - [0:0]
        :CNI-HOSTPORT-SETMARK - [0:0]
        :KUBE-KUBELET-CANARY - [0:0]
        :KUBE-MARK-MASQ - [0:0]
        :KUBE-NODEPORTS - [0:0]
        :KUBE-POSTROUTING - [0:0]
        :KUBE-PROXY-CANARY - [0:0]
        :KUBE-SERVICES - [0:0]
        %s\
        -A PREROUTING -m comment --comment "kubernetes service portals" -j KUBE-SERVICES
        -A PREROUTING -m addrtype --dst-type LOCAL -j CNI-HOSTPORT-DNAT
        -A OUTPUT -m comment --comment "kubernetes service portals" -j KUBE-SERVICES
        -A OUTPUT -m addrtype --dst-type LOCAL -j CNI-HOSTPORT-DNAT
        -A POSTROUTING -m comment --comment "CNI portfwd requiring masquerade" \
        -j CNI-HOSTPORT-MASQ
        -A POSTROUTING -m comment --comment "kubernetes postrouting rules" -j KUBE-POSTROUTING
        -A CNI-HOSTPORT-MASQ -m mark --mark 0x2000/0x2000 -j MASQUERADE
        -A CNI-HOSTPORT-SETMARK -m comment --comment "CNI portfwd masquerade mark" \
        -j MARK --set-xmark 0x2000/0x2000
        -A KUBE-MARK-MASQ -j MARK --set-xmark 0x4000/0x4000
        -A KUBE-POSTROUTING -m mark ! --mark 0x4000/0x4000 -j RETURN
        -A KUBE-POSTROUTING -j MARK --set-xmark 0x4000/0x0
        -A KUBE-POSTROUTING -m comment --comment "kubernetes service traffic requiring SNAT" \
        -j MASQUERADE --random-fully
        %s\
        -A KUBE-SERVICES -m comment --comment \
        "kubernetes service nodeports; NOTE: this must be the last rule in this chain" \
        -m addrtype --dst-type LOCAL -j KUBE-NODEPORTS
        COMMIT
        """
                .formatted(serviceChains, serviceRules);
    }

    /** The rules for one port of a service with one endpoint. */
    private static String portRules(
            String name,
            ServicePort port,
            String endpoint,
            String serviceChain,
            String endpointChain) {
        return """
        -A KUBE-SERVICES -d %2$s/32 -p tcp -m comment --comment "%1$s cluster IP" \
        -m tcp --dport %3$s -j %6$s
        -A %6$s ! -s %8$s -d %2$s/32 -p tcp -m comment --comment "%1$s cluster IP" \
        -m tcp --dport %3$s -j KUBE-MARK-MASQ
        -A %6$s -m comment --comment "%1$s -> %5$s" -j %7$s
        -A %7$s -s %4$s/32 -m comment --comment "%1$s" -j KUBE-MARK-MASQ
        -A %7$s -p tcp -m comment --comment "%1$s" -m tcp -j DNAT --to-destination %5$s
        """
                .formatted(
                        name,
                        port.ip(),
                        port.port(),
                        Services.BACKEND_IP,
                        endpoint,
                        serviceChain,
                        endpointChain,
                        POD_RANGE);
    }
}
