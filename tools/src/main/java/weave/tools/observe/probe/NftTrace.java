package weave.tools.observe.probe;

import static weave.linux.netlink.NetfilterConstants.NFNLGRP_NFTRACE;
import static weave.linux.netlink.NetfilterConstants.NFPROTO_ARP;
import static weave.linux.netlink.NetfilterConstants.NFPROTO_BRIDGE;
import static weave.linux.netlink.NetfilterConstants.NFPROTO_INET;
import static weave.linux.netlink.NetfilterConstants.NFPROTO_IPV4;
import static weave.linux.netlink.NetfilterConstants.NFPROTO_IPV6;
import static weave.linux.netlink.NetfilterConstants.NFPROTO_NETDEV;
import static weave.linux.netlink.NetfilterConstants.NF_INET_INGRESS;
import static weave.linux.netlink.NetlinkConstants.NETLINK_NETFILTER;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.kernel.netfilter.BaseChain;
import weave.kernel.netlink.NetlinkListener;
import weave.kernel.netlink.NetlinkMessage;
import weave.tools.host.firewall.Commands;
import weave.tools.host.firewall.FirewallException;

/**
 * Names the nftables rule that drops a flow's packets; those of iptables-nft, ebtables-nft and
 * arptables-nft too. Temporary tables switch the kernel's tracing on for the flow, in the families
 * that have rules. A shell deletes them when this process closes its pipe, or is killed.
 */
final class NftTrace implements Inspector {
    private static final String JANITOR =
            "trap '' INT TERM HUP; read -r _; for table; do \"$0\" delete table $table; done";
    private static final int PRIORITY = -2_000_000;
    private static final int EVENTS_MAX = 500_000;

    private final NamespaceCommands commands;
    private final ProbeFlow flow;
    private final Optional<InetAddress> underlay;
    private final List<TraceEvent.Rule> drops = new ArrayList<>();
    private final List<TraceEvent.Rule> underlayDrops = new ArrayList<>();
    private final NetlinkListener listener;
    private final Process janitor;

    private NftTrace(
            NamespaceCommands commands,
            ProbeFlow flow,
            Optional<InetAddress> underlay,
            Set<String> families)
            throws IOException {
        this.commands = commands;
        this.flow = flow;
        this.underlay = underlay;
        List<String> line =
                commands.line("sh", "-c", JANITOR, Commands.resolved(List.of("nft")).getFirst());
        if (Commands.exist("setsid")) {
            // A signal to this process's group must not reach it.
            line.addAll(0, Commands.resolved(List.of("setsid")));
        }
        families.forEach(family -> line.add(family + " " + table(flow)));
        listener = commands.namespace().call(() -> new NetlinkListener(NETLINK_NETFILTER));
        listener.join(NFNLGRP_NFTRACE);
        janitor =
                new ProcessBuilder(line)
                        .redirectOutput(Redirect.DISCARD)
                        .redirectError(Redirect.DISCARD)
                        .start();
    }

    /**
     * Empty if {@code nft} is missing or fails, or there are no rules.
     *
     * @param underlay another host, of whose traffic a sample is traced too
     */
    static Optional<Inspector> start(
            NamespaceCommands commands, ProbeFlow flow, Optional<InetAddress> underlay) {
        if (!isAvailable(commands)) {
            return Optional.empty();
        }
        Map<String, String> chains = commands.namespace().call(() -> chains(flow, underlay));
        if (chains.isEmpty()) {
            return Optional.empty();
        }
        NftTrace trace;
        try {
            trace = new NftTrace(commands, flow, underlay, chains.keySet());
        } catch (IOException _) {
            return Optional.empty();
        }
        boolean isOn = false;
        for (Map.Entry<String, String> family : chains.entrySet()) {
            isOn |= trace.create(family.getKey(), family.getValue());
        }
        if (!isOn) {
            trace.close();
        }
        return isOn ? Optional.of(trace) : Optional.empty();
    }

    /** Whether {@code nft} is missing, and there are rules that iptables cannot list either. */
    static boolean missesRules(NamespaceCommands commands) {
        return !isAvailable(commands) && commands.namespace().call(NftTrace::hasNativeIpRules);
    }

    private static boolean isAvailable(NamespaceCommands commands) {
        return commands.canRun("nft");
    }

    private boolean create(String family, String chains) {
        try {
            String script = "table %s %s {\n%s}\n".formatted(family, table(flow), chains);
            Commands.run(commands.line("nft", "-f", "-"), script);
            return true;
        } catch (FirewallException _) {
            // A kernel may lack a family or hook; the others still trace.
            return false;
        }
    }

    private static String table(ProbeFlow flow) {
        return BaseChain.TRACE_TABLE_PREFIX + flow.firstSourcePort();
    }

    /** Our chains by family, for the calling thread's namespace. */
    private static Map<String, String> chains(ProbeFlow flow, Optional<InetAddress> underlay) {
        String ports =
                flow.firstSourcePort()
                        + "-"
                        + (flow.firstSourcePort() + ProbeFlow.SOURCE_PORTS - 1);
        String ofIp =
                """
                meta l4proto { tcp, udp } th sport %s meta nftrace set 1
                meta l4proto { tcp, udp } th dport %s meta nftrace set 1
                meta l4proto { 1, 58 } meta nftrace set 1
                """
                                .formatted(ports, ports)
                        + underlay.map(NftTrace::sampling).orElse("");
        String ofFrames = ofIp + "meta protocol arp meta nftrace set 1\n";
        Map<String, String> chains = new LinkedHashMap<>();
        if (hasIpRules()) {
            chains.put("inet", chain("prerouting", ofIp) + chain("output", ofIp));
        }
        if (deciding(NFPROTO_BRIDGE).findAny().isPresent()) {
            chains.put("bridge", chain("prerouting", ofFrames) + chain("output", ofFrames));
        }
        if (deciding(NFPROTO_ARP).findAny().isPresent()) {
            String all = "meta nftrace set 1\n";
            chains.put("arp", chain("input", all) + chain("output", all));
        }
        String onDevices =
                deciding(NFPROTO_NETDEV, NFPROTO_INET)
                        .flatMap(NftTrace::deviceHooks)
                        .distinct()
                        .map(hook -> chain(hook, ofFrames))
                        .collect(Collectors.joining());
        if (!onDevices.isEmpty()) {
            chains.put("netdev", onDevices);
        }
        return chains;
    }

    /** In the calling thread's namespace. */
    static boolean hasIpRules() {
        return deciding(NFPROTO_INET, NFPROTO_IPV4, NFPROTO_IPV6).findAny().isPresent();
    }

    private static boolean hasNativeIpRules() {
        return deciding(NFPROTO_INET, NFPROTO_IPV4, NFPROTO_IPV6)
                .anyMatch(chain -> !NftRuleText.isOfIptables(chain.family(), chain.table()));
    }

    private static String sampling(InetAddress host) {
        String rule = "%s %s %s limit rate 100/second meta nftrace set 1\n";
        String family = host instanceof Inet6Address ? "ip6" : "ip";
        String address = host.getHostAddress().replaceFirst("%.*", "");
        return rule.formatted(family, "saddr", address) + rule.formatted(family, "daddr", address);
    }

    private static Stream<BaseChain> deciding(Integer... families) {
        return Stream.of(families)
                .flatMap(family -> BaseChain.of(family).stream())
                .filter(BaseChain::decides);
    }

    private static Stream<String> deviceHooks(BaseChain chain) {
        boolean isIngress = chain.hook() == (chain.family() == NFPROTO_INET ? NF_INET_INGRESS : 0);
        return chain.devices().stream()
                .filter(NftRuleText::isPlainName)
                .map(device -> (isIngress ? "ingress" : "egress") + " device \"" + device + "\"");
    }

    private static String chain(String hook, String rules) {
        return "chain at_%s {\ntype filter hook %s priority %s;\n%s}\n"
                .formatted(hook.replaceAll("\\W+", "_"), hook, PRIORITY, rules);
    }

    /** The rule that dropped the most packets of the flow. */
    @Override
    public Optional<String> culprit(int lost, Set<Integer> links) {
        Map<Integer, byte[]> headers = new HashMap<>();
        int count = 0;
        for (List<NetlinkMessage> messages = listener.receive();
                !messages.isEmpty() && count++ < EVENTS_MAX;
                messages = listener.receive()) {
            for (NetlinkMessage message : messages) {
                TraceEvent event = TraceEvent.of(message);
                // Only the first event of a base chain has the headers.
                if (event.headers().hasRemaining()) {
                    headers.put(event.id(), event.headers().array());
                }
                byte[] packet = headers.get(event.id());
                if (!event.drops() || packet == null) {
                    continue;
                }
                if (flow.kindOf(packet).isPresent()) {
                    drops.add(event.rule());
                } else if (underlay.filter(host -> ProbeFlow.involves(packet, host)).isPresent()) {
                    underlayDrops.add(event.rule());
                }
            }
        }
        return mostFrequent(drops);
    }

    @Override
    public Optional<String> underlayCulprit() {
        return mostFrequent(underlayDrops);
    }

    private Optional<String> mostFrequent(List<TraceEvent.Rule> rules) {
        return rules.stream()
                .distinct()
                .max(Comparator.comparingInt(rule -> Collections.frequency(rules, rule)))
                .map(new NftRuleText(commands)::describe);
    }

    @Override
    public void close() {
        listener.close();
        try {
            janitor.getOutputStream().close();
        } catch (IOException _) {
            // It has ended already.
        }
        janitor.onExit().join();
    }
}
