package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static weave.tools.domains.DnsMessages.A;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Privileged;
import weave.testkit.Seed;
import weave.tools.domains.DomainClient;

/**
 * Real lookups, connections and flows must agree with a model, while enforced and audited rules
 * with domain names are edited. Names have aliases, and share their addresses.
 */
@Privileged
class DomainDifferentialIT {
    private static final List<String> PATTERNS =
            List.of("*.wild.test", "a.wild.test", "b.wild.test", "exact.test", "*.cdn.test");
    private static final Map<String, String> ALIASES =
            Map.of(
                    "alias.test",
                    "a.wild.test",
                    "far.test",
                    "exact.test",
                    "exact.test",
                    "x.cdn.test");
    private static final List<String> HOSTS =
            List.of("a.wild.test", "b.wild.test", "x.cdn.test", "unlisted.test");
    private static final int LOOKUPS = 12;
    private static final int ADDRESSES = 8;
    private static final JsonMapper JSON = new JsonMapper();

    @RegisterExtension final Lab lab = new Lab();

    private final Random random = new Random(Seed.next(DomainDifferentialIT.class));

    /** The names of each address that matched a rule when they were resolved. */
    private final Map<String, Set<String>> known = new TreeMap<>();

    /** Those of them that also count for new connections. */
    private final Map<String, Set<String>> valid = new TreeMap<>();

    private final Map<Socket, String> open = new LinkedHashMap<>();
    private final Set<String> outcomes = new TreeSet<>();
    private List<String> enforced = List.of();
    private List<String> audited = List.of();
    private DomainLab site;
    private DomainClient client;

    @AfterEach
    void close() throws IOException {
        for (Socket socket : open.keySet()) {
            socket.close();
        }
        site.close();
    }

    @Test
    void shouldAgreeWithTheModelWhenRulesAreAuditedAndEditedUnderOpenConnections()
            throws Exception {
        site = new DomainLab(lab, lab.host("one"));
        ALIASES.forEach(site.upstream::alias);
        site.start(DomainLab.allowing());
        client = site.client();

        for (int round = 1; round <= Seed.rounds(8); round++) {
            edit(round);
            wouldBeDenied();
            for (int i = 0; i < LOOKUPS; i++) {
                resolve("198.19.%d.%d".formatted(round % 250, 1 + random.nextInt(ADDRESSES)));
            }
            assertEquals(
                    connect("198.19." + round % 250 + "."), wouldBeDenied(), "audited: " + audited);
        }

        assertEquals(Set.of("allowed", "blocked", "kept", "would be denied"), outcomes);
    }

    private static boolean allows(List<String> patterns, Collection<String> names) {
        return patterns.stream()
                .anyMatch(pattern ->
                        names.stream()
                                .anyMatch(name ->
                                        pattern.startsWith("*")
                                                ? name.endsWith(pattern.substring(1))
                                                : name.equals(pattern)));
    }

    private List<String> somePatterns() {
        return PATTERNS.stream().filter(_ -> random.nextInt(5) < 2).toList();
    }

    /** Every other edit enforces what was audited. */
    private void edit(int round) throws IOException {
        enforced = round % 2 == 0 ? audited : somePatterns();
        audited = somePatterns();
        site.edit(
                DomainLab.allowing(enforced.toArray(String[]::new))
                        + DomainLab.auditing(audited.toArray(String[]::new)));
        for (Socket socket : List.copyOf(open.keySet())) {
            if (allows(enforced, known.get(open.get(socket)))) {
                DomainClient.assertEchoes(socket);
                outcomes.add("kept");
            } else {
                open.remove(socket);
                socket.close();
            }
        }
    }

    private void resolve(String address) throws Exception {
        List<String> all =
                Stream.concat(HOSTS.stream(), ALIASES.keySet().stream()).sorted().toList();
        String question = all.get(random.nextInt(all.size()));
        List<String> chain = Stream.iterate(question, Objects::nonNull, ALIASES::get).toList();
        site.upstream.set(chain.getLast(), 3600, address);
        var answer =
                random.nextBoolean()
                        ? client.resolve(question, A)
                        : client.resolveOverTcp(question, A);
        assertEquals(List.of(InetAddress.ofLiteral(address)), answer);
        known.putIfAbsent(address, new HashSet<>());
        valid.putIfAbsent(address, new HashSet<>());
        for (String name : chain) {
            if (allows(enforced, List.of(name)) || allows(audited, List.of(name))) {
                known.get(address).add(name);
                if (name.equals(question) || !allows(enforced, List.of(question))) {
                    valid.get(address).add(name);
                }
            }
        }
    }

    /** Returns the addresses that the audited rules would deny. */
    private Set<String> connect(String range) throws Exception {
        Set<String> denied = new TreeSet<>();
        for (String address :
                valid.keySet().stream().filter(one -> one.startsWith(range)).toList()) {
            if (!allows(enforced, valid.get(address))) {
                DomainLab.assertBlocked(client, address);
                outcomes.add("blocked");
                continue;
            }
            client.assertAllowedAtOnce(List.of(InetAddress.ofLiteral(address)));
            open.put(client.connect(address), address);
            boolean wouldPass = allows(audited, valid.get(address));
            outcomes.add(wouldPass ? "allowed" : "would be denied");
            if (!wouldPass) {
                denied.add(address);
            }
        }
        return denied;
    }

    /** The addresses of the new connections since the previous call that the flows report. */
    private Set<String> wouldBeDenied() throws IOException {
        JsonNode report = JSON.readTree(site.host.get("/flows?follower=test"));
        return report.path("flows")
                .valueStream()
                .filter(flow -> flow.has("wouldDenyAt") && flow.path("connections").asInt() > 0)
                .map(flow ->
                        report.path("ends")
                                .path(flow.path("destination").asInt())
                                .path("name")
                                .asText())
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
