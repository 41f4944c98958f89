package weave.kernel.endpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import weave.core.policy.AddressPrefix;
import weave.testkit.Privileged;
import weave.testkit.Seed;

/**
 * Generates lookups, connections and edits of enforced and audited rules, and compares each verdict
 * of the real programs with a model. Answers have aliases and shared addresses; some are slow, and
 * some are large.
 */
@Privileged
@Tag("bpf-loop")
class DomainHistoryTest {
    private static final List<String> NAMES =
            List.of(
                    "a.example.org",
                    "b.example.org",
                    "c.deep.example.org",
                    "d.deep.example.org",
                    "api.example.com",
                    "x.other.net",
                    "y.other.net",
                    "unlisted.test");
    private static final List<String> PATTERNS =
            List.of(
                    "*.example.org",
                    "*.deep.example.org",
                    "a.example.org",
                    "c.deep.example.org",
                    "api.example.com",
                    "*.other.net",
                    "y.other.net");
    private static final List<Integer> PORTS = List.of(80, 443);

    /** With the grace period, these end between two steps of the clock. */
    private static final List<Integer> TTLS = List.of(40, 240);

    private static final int STEP_SECONDS = 200;

    private final Random random = new Random(Seed.next(DomainHistoryTest.class));
    private final ResolvingPort client = new ResolvingPort();
    private final List<Answer> pending = new ArrayList<>();
    private final List<Resolved> resolved = new ArrayList<>();
    private final List<Open> open = new ArrayList<>();
    private final Map<String, Integer> outcomes = new TreeMap<>();
    private List<String> rules = List.of();
    private List<String> audited = List.of();
    private int now;
    private int firstAddress = 0x6440_0000;
    private int clientPort = 33_000;

    /** A chain of names, with the TTL of each one's record. */
    private record Answer(int id, List<String> names, List<Integer> ttls, AddressPrefix address) {}

    /**
     * @param expires 0 if it only keeps connections open
     */
    private record Resolved(
            AddressPrefix address, String name, int expires, boolean wasOnlyAudited) {}

    private record Open(AddressPrefix address, int clientPort, int port) {}

    @AfterEach
    void close() {
        client.close();
    }

    @Test
    void shouldGiveTheModelsVerdictsWhenRulesAreEditedUnderOpenConnections() {
        for (int round = Seed.rounds(100); round > 0; round--) {
            firstAddress += 16;
            resolved.clear();
            open.clear();
            edit();
            for (int i = 0; i < 80; i++) {
                step();
            }
            while (!pending.isEmpty()) {
                deliver(pending.removeFirst(), false);
            }
        }

        assertEquals(
                List.of("allowed", "allowed after an audit", "cut", "denied", "expired", "kept"),
                List.copyOf(outcomes.keySet()));
        assertEquals(0, client.counts().incompleteAnswers());
    }

    private void step() {
        switch (random.nextInt(24)) {
            case 0, 1 -> edit();
            case 2 -> {
                client.ageAddresses(STEP_SECONDS);
                now += STEP_SECONDS;
            }
            case 3 -> {
                for (int i = random.nextInt(5) == 0 ? 600 : 0; i > 0; i--) {
                    client.resolve("busy.test", 1);
                }
            }
            case 4, 5 -> pending.add(ask());
            case 6, 7 -> {
                if (!pending.isEmpty()) {
                    deliver(pending.remove(random.nextInt(pending.size())), false);
                }
            }
            case 8, 9, 10, 11 -> deliver(ask(), random.nextInt(3) == 0);
            default -> connect();
        }
    }

    private <T> T pick(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private AddressPrefix anyAddress() {
        return AddressPrefix.ofIpv4(firstAddress + random.nextInt(5));
    }

    private static boolean matches(String rule, String name) {
        String pattern = rule.split(":", -1)[0];
        return pattern.startsWith("*") ? name.endsWith(pattern.substring(1)) : name.equals(pattern);
    }

    private static boolean anyMatches(List<String> some, String name) {
        return some.stream().anyMatch(rule -> matches(rule, name));
    }

    private boolean allows(String name, int port) {
        return rules.stream().anyMatch(rule -> matches(rule, name) && rule.endsWith(":" + port));
    }

    /** The audited patterns often become the next rules. */
    private void edit() {
        Stream<String> next =
                random.nextBoolean()
                        ? audited.stream()
                        : Stream.generate(() -> pick(PATTERNS)).limit(random.nextInt(5));
        rules = next.map(pattern -> pattern + ":" + pick(PORTS)).toList();
        audited = Stream.generate(() -> pick(PATTERNS)).limit(random.nextInt(4)).toList();
        client.watch(audited.toArray(String[]::new));
        client.allow(rules.toArray(String[]::new));
        for (Open one : List.copyOf(open)) {
            boolean isKept = of(one.address()).anyMatch(known -> allows(known.name(), one.port()));
            assertEquals(
                    isKept,
                    client.sends(one.address(), one.clientPort(), one.port(), Packets.ACK),
                    () -> describe(one));
            outcomes.merge(isKept ? "kept" : "cut", 1, Integer::sum);
            if (!isKept) {
                open.remove(one);
            }
        }
    }

    private Answer ask() {
        List<String> names =
                Stream.generate(() -> pick(NAMES)).limit(1 + random.nextInt(4)).distinct().toList();
        return new Answer(
                client.ask(ResolvingPort.RESOLVER, names.getFirst()),
                names,
                names.stream().map(_ -> pick(TTLS)).toList(),
                anyAddress());
    }

    private void deliver(Answer answer, boolean isLarge) {
        List<String> names = answer.names();
        AnswerWriter writer = new AnswerWriter(random, answer.id(), names.getFirst());
        for (int i = 1; i < names.size(); i++) {
            writer.alias(names.get(i - 1), answer.ttls().get(i - 1), names.get(i));
        }
        if (isLarge) {
            writer.other(names.getLast(), DnsMessages.TYPE_TXT, 1, new byte[random.nextInt(9000)]);
        }
        writer.address(names.getLast(), answer.ttls().getLast(), answer.address());
        if (isLarge) {
            client.receiveOverTcp(writer.message(), 20 + random.nextInt(1400));
        } else {
            client.receive(ResolvingPort.RESOLVER, writer.message());
        }
        int end = now + ResolvingPort.GRACE_SECONDS;
        int aliasEnd =
                anyMatches(rules, names.getFirst()) ? 0 : end + Collections.min(answer.ttls());
        for (String name : names) {
            if (anyMatches(rules, name) || anyMatches(audited, name)) {
                int expires =
                        name.equals(names.getFirst()) ? end + answer.ttls().getLast() : aliasEnd;
                resolved.add(
                        new Resolved(answer.address(), name, expires, !anyMatches(rules, name)));
            }
        }
    }

    private Stream<Resolved> of(AddressPrefix address) {
        return resolved.stream().filter(one -> one.address().equals(address));
    }

    /**
     * The names of one pattern share the latest expiry of an address, so some verdicts are open.
     */
    private void connect() {
        Open one = new Open(anyAddress(), clientPort++, pick(PORTS));
        List<Resolved> allowing =
                of(one.address()).filter(known -> allows(known.name(), one.port())).toList();
        List<Resolved> valid = allowing.stream().filter(known -> known.expires() > now).toList();
        boolean passes = client.sends(one.address(), one.clientPort(), one.port(), Packets.SYN);
        if (!valid.isEmpty()) {
            assertTrue(passes, () -> describe(one));
            outcomes.merge(
                    valid.stream().allMatch(Resolved::wasOnlyAudited)
                            ? "allowed after an audit"
                            : "allowed",
                    1,
                    Integer::sum);
        } else if (allowing.isEmpty()
                || of(one.address()).noneMatch(known -> known.expires() > now)) {
            assertFalse(passes, () -> describe(one));
            outcomes.merge(allowing.isEmpty() ? "denied" : "expired", 1, Integer::sum);
        }
        if (passes) {
            open.add(one);
        }
    }

    private String describe(Open one) {
        return one + " at " + now + " under " + rules + ", after " + of(one.address()).toList();
    }
}
