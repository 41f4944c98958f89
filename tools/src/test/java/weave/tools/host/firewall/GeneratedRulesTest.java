package weave.tools.host.firewall;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;

/**
 * Checks the analysis against the kernel: across a real bridge with random rules, no exchange that
 * the verdict lets bypass may reach a rule that counts it.
 */
@Privileged
@Timeout(300)
class GeneratedRulesTest {
    private static final int ROUNDS = 40;
    private static final int CHAINS = 3;
    private static final List<String> LEFT = List.of("10.32.0.2", "10.33.0.2", "10.64.0.2");
    private static final List<String> RIGHT = List.of("10.32.0.3", "10.33.0.3", "10.64.0.3");
    private static final List<String> PREFIXES =
            List.of("10.32.0.2", "10.33.0.3", "10.32.0.0/12", "10.33.0.0/16", "10.64.0.2/31");
    private static final Pattern COUNT =
            Pattern.compile("packets (\\d+)|\\[(\\d+):\\d+] .* effect");

    private final Random random = new Random(65);
    private final RulesHost host = new RulesHost();
    private final NetworkNamespace left = container("left", LEFT);
    private final NetworkNamespace right = container("right", RIGHT);
    private boolean isNft;
    private int nextPort = 10_000;

    private NetworkNamespace container(String name, List<String> addresses) {
        NetworkNamespace container = host.container(name, addresses.getFirst() + "/8");
        addresses.stream().skip(1).forEach(one -> container.ip("addr add " + one + "/8 dev eth0"));
        return container;
    }

    @AfterEach
    void close() {
        left.close();
        right.close();
        host.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldMeetNoEffectWhenTheVerdictLetsAConnectionBypass(boolean usesNft) throws Exception {
        isNft = usesNft;
        host.run("ip link set weave up");
        left.awaitUp("eth0");
        right.awaitUp("eth0");
        int telling = 0;
        for (int round = 0; round < ROUNDS; round++) {
            String rules = install();
            FilterVerdict verdict = host.bridgeVerdict();
            if (verdict.rules() != BridgeRules.FOREIGN) {
                int bypassing = exchangeAll(new Held(verdict), false);
                assertEquals(0, effects(), rules + verdict);
                exchangeAll(new Held(verdict), true);
                telling += bypassing > 0 && effects() > 0 ? 1 : 0;
            }
        }
        assertTrue(telling >= ROUNDS / 10, "rules told connections apart in rounds: " + telling);
    }

    private String install() throws Exception {
        String hook = pick(List.of("prerouting", "forward", "postrouting"));
        boolean isNat = !hook.equals("forward") && random.nextInt(3) == 0;
        StringBuilder text = new StringBuilder();
        if (isNft) {
            text.append("flush ruleset\ntable inet t {\ncounter effect {}\n");
            text.append("chain tracking { ct state new accept; }\n");
            for (int chain = CHAINS - 1; chain >= 0; chain--) {
                String type =
                        "type %s hook %s priority 0;".formatted(isNat ? "nat" : "filter", hook);
                text.append("chain c%d { %s\n".formatted(chain, chain == 0 ? type : ""));
                text.append(rules("", chain)).append("}\n");
            }
            host.nft(text.append("}\n").toString());
        } else {
            text.append(isNat ? "*mangle\nCOMMIT\n*nat\n" : "*nat\nCOMMIT\n*mangle\n");
            text.append(":c0 -\n:c1 -\n:c2 -\n-A INPUT -m conntrack --ctstate NEW -j ACCEPT\n");
            text.append("-A " + hook.toUpperCase(Locale.ROOT) + " -j c0\n");
            for (int chain = 0; chain < CHAINS; chain++) {
                text.append(rules("-A c" + chain + " ", chain));
            }
            host.restore("iptables", text.append("COMMIT\n").toString());
        }
        return text.toString();
    }

    private String rules(String start, int chain) {
        StringBuilder text = new StringBuilder();
        for (int rule = 0; rule < 3; rule++) {
            List<String> words = new ArrayList<>();
            random.ints(0, 10)
                    .limit(1 + random.nextInt(3))
                    .map(kind -> kind < 7 ? kind : kind % 2)
                    .distinct()
                    .boxed()
                    .toList()
                    .forEach(kind -> words.add(isNft ? nftMatch(kind) : iptablesMatch(kind)));
            words.add(target(chain));
            text.append(start).append(String.join(" ", words)).append('\n');
        }
        return text.toString();
    }

    private String nftMatch(int kind) {
        String not = random.nextInt(3) == 0 ? "!= " : "";
        String addresses =
                random.nextBoolean()
                        ? pick(PREFIXES)
                        : "{ "
                                + pick(LEFT)
                                + ", "
                                + pick(List.of("10.33.0.3", "10.65.0.0/16"))
                                + " }";
        String device = pick(List.of("weave", "docker0", "\"wea*\"", "{ weave, lo }", "{ a, b }"));
        return switch (kind) {
            case 0 -> "ip saddr " + not + addresses;
            case 1 -> "ip daddr " + not + addresses;
            case 2 -> pick(List.of("iifname " + not + device, "iif " + not + "weave"));
            case 3 -> pick(List.of("oifname " + not + device, "oif " + not + "docker0"));
            case 4 -> "meta mark & 3 " + (not.isEmpty() ? "== " : not) + random.nextInt(2);
            case 5 -> "ct state " + not + pick(List.of("new", "established"));
            default -> pick(List.of("meta skuid " + not + "0", "fib daddr type " + not + "local"));
        };
    }

    private String iptablesMatch(int kind) {
        String not = random.nextInt(3) == 0 ? "! " : "";
        String device = pick(List.of("weave", "docker0", "wea+"));
        return switch (kind) {
            case 0 -> not + "-s " + pick(PREFIXES);
            case 1 -> not + "-d " + pick(PREFIXES);
            case 2 -> not + "-i " + device;
            case 3 -> not + "-o " + device;
            case 4 -> "-m mark " + not + "--mark " + random.nextInt(2) + "/3";
            case 5 -> "-m conntrack " + not + "--ctstate " + pick(List.of("NEW", "DNAT"));
            default -> "-m addrtype " + not + "--dst-type LOCAL";
        };
    }

    private String target(int chain) {
        int choice = random.nextInt(chain == CHAINS - 1 ? 0 : -4, 4);
        String next = "c" + (chain + 1);
        if (choice < 0) {
            return isNft
                    ? pick(
                            List.of(
                                    "jump " + next,
                                    "goto " + next,
                                    "ip daddr vmap { %s : jump %s, 10.9.9.9 : return }"
                                            .formatted(pick(RIGHT), next)))
                    : pick(List.of("-j ", "-g ")) + next;
        }
        if (choice == 0) {
            return pick(isNft ? List.of("accept", "return") : List.of("-j ACCEPT", "-j RETURN"));
        }
        // The bridge sends IGMP reports of its own.
        return isNft
                ? "meta l4proto udp counter name effect"
                : "-p udp -m comment --comment effect";
    }

    private String pick(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private long effects() {
        String listing =
                isNft
                        ? host.namespace.run("nft", "list", "counters").orFail()
                        : host.namespace.run("iptables-save", "-c").orFail();
        return COUNT.matcher(listing)
                .results()
                .mapToLong(count -> Long.parseLong(count.group(isNft ? 1 : 2)))
                .sum();
    }

    /** Returns the number of exchanges. */
    private int exchangeAll(Held held, boolean areHeld) throws Exception {
        int exchanges = 0;
        for (String client : LEFT) {
            for (String server : RIGHT) {
                if (held.direct(client, server) == areHeld) {
                    exchange(client, server);
                    exchanges++;
                }
            }
        }
        return exchanges;
    }

    private void exchange(String client, String server) throws Exception {
        int port = nextPort++;
        try (DatagramSocket asking = open(left, client, port);
                DatagramSocket answering = open(right, server, port)) {
            DatagramPacket packet = new DatagramPacket(new byte[1], 1);
            packet.setSocketAddress(answering.getLocalSocketAddress());
            asking.send(packet);
            answering.receive(packet);
            answering.send(packet);
            asking.receive(packet);
        }
    }

    private static DatagramSocket open(NetworkNamespace where, String address, int port)
            throws Exception {
        DatagramSocket socket =
                where.call(() -> new DatagramSocket(port, InetAddress.ofLiteral(address)));
        socket.setSoTimeout(30_000);
        return socket;
    }
}
