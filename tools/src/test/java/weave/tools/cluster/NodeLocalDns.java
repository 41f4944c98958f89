package weave.tools.cluster;

import java.net.InetAddress;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.testkit.Await;
import weave.testkit.Unchecked;
import weave.tools.domains.DnsMessages;
import weave.tools.domains.DomainClient;

/**
 * NodeLocal DNSCache's set-up on node1: a CoreDNS in the host's network receives queries to a
 * link-local address and to the ClusterIP of kube-dns, which bypass connection tracking.
 */
final class NodeLocalDns implements AutoCloseable {
    static final String ADDRESS = "169.254.20.10";

    private final Cluster cluster;
    private final Workspace space;
    private final List<String> addresses;

    /**
     * Returns when the cache answers the client.
     *
     * @param client on node1, with the ClusterIP as its resolver
     */
    NodeLocalDns(Cluster cluster, Workspace space, DomainClient client) {
        this.cluster = cluster;
        this.space = space;
        addresses = List.of(ADDRESS, client.resolver());
        // A bridge without ports stands in where the kernel has no dummy interfaces.
        cluster.onNode(
                1,
                "set -e; ip link add nodelocaldns type dummy || ip link add nodelocaldns type"
                        + " bridge;"
                        + " for a in %s; do ip address add $a/32 dev nodelocaldns; done; %s"
                                .formatted(String.join(" ", addresses), rules("-I")));
        space.apply(
                """
                apiVersion: v1
                kind: ConfigMap
                metadata: {name: cache}
                data:
                  Corefile: |
                    . {
                        bind %1$s %2$s
                        hosts {
                            198.18.0.9 cache.test
                            fallthrough
                        }
                        forward . %3$s {
                            force_tcp
                        }
                    }
                    unanswered.sites.test {
                        bind %1$s %2$s
                        erratic {
                            drop 1
                        }
                    }
                ---
                apiVersion: v1
                kind: Pod
                metadata: {name: cache}
                spec:
                  nodeName: node1
                  hostNetwork: true
                  terminationGracePeriodSeconds: 1
                  containers:
                  - name: main
                    image: "%4$s"
                    command: [/coredns, -conf, /etc/coredns/Corefile]
                    readinessProbe: {tcpSocket: {host: %1$s, port: 53}, periodSeconds: 1}
                    volumeMounts:
                    - {name: program, mountPath: /coredns}
                    - {name: config, mountPath: /etc/coredns}
                  volumes:
                  - {name: program, hostPath: {path: /opt/kubernetes/bin/coredns, type: File}}
                  - {name: config, configMap: {name: cache}}
                """
                        .formatted(
                                ADDRESS, client.resolver(), Family.IPV4.outside(), Cluster.IMAGE));
        space.kubectl("wait --for=condition=Ready --timeout=180s pod/cache");
        Await.until("the cache answers", Endpoint.SOON, () -> !askCache(client).isEmpty());
    }

    private static List<InetAddress> askCache(DomainClient client) {
        return Unchecked.call(() -> client.resolve("cache.test", DnsMessages.A));
    }

    private String rules(String verb) {
        return Stream.of(
                        "PREROUTING -d $a -p $p --dport",
                        "OUTPUT -d $a -p $p --dport",
                        "OUTPUT -s $a -p $p --sport")
                .map(match -> "iptables -w -t raw " + verb + " " + match + " 53 -j NOTRACK;")
                .collect(
                        Collectors.joining(
                                " ",
                                "for a in "
                                        + String.join(" ", addresses)
                                        + "; do for p in udp tcp; do ",
                                " done; done"));
    }

    @Override
    public void close() {
        cluster.onNode(1, rules("-D") + "; ip link delete nodelocaldns");
        space.kubectl("delete pod cache");
    }
}
