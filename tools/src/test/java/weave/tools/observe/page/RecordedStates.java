package weave.tools.observe.page;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * What a daemon tells the live page of meshes of any size, the same for the same seed. Hosts have
 * numbers from 1 on, which is also the last part of their names; this host is the first.
 */
final class RecordedStates {
    /** Code, if anybody took it for that. */
    static final String SCRIPT = "<img src=x onerror=alert(1)>";

    static final long NOW = 1_766_585_000_000L;

    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final List<String> APPLICATIONS =
            List.of("web", "api", "db", "cache", "queue", "mail", "search", "cron", "auth", "log");

    private final Map<String, Object> state = new TreeMap<>();
    private final Random random;
    private final int hosts;

    /** A mesh in which all is well, with so many containers on each host. */
    RecordedStates(long seed, int hosts, int containers) {
        this.random = new Random(seed);
        this.hosts = hosts;
        state.put("self", self());
        for (int host = 1; host <= hosts; host++) {
            state.put("host/" + peer(host), host(host, name(host)));
            for (int at = 1; at <= containers; at++) {
                addContainer(host, at);
            }
        }
        addNews("ok", name(hosts) + " has joined", 1_900, hosts);
    }

    /**
     * The same with troubles as they come: one host is gone, one lets no datagrams in, two are not
     * connected with each other, and some go the slower way. Wants ten hosts.
     */
    RecordedStates broken() {
        return lost(7).shut(4).parted(2, 9).slow(5, 6, 8);
    }

    /** An open security setting, newer than all other findings. */
    RecordedStates withoutPassword() {
        state.put(
                "finding/service/hardening/NoPassword",
                new PageJson.Finding(
                        "NoPassword",
                        "warn",
                        "hardening",
                        "no password is set",
                        "add --password-file",
                        NOW - 1_000,
                        List.of(),
                        true));
        return this;
    }

    /** A host that was lost 12 minutes ago. */
    RecordedStates lost(int host) {
        Map<String, Object> value = host(host, name(host));
        value.put("gone", NOW - 720_000);
        state.put("host/" + peer(host), value);
        String text = name(host) + " is not reachable";
        String advice =
                "start weaved there; if the host is gone for good: weave rmpeer " + peer(host);
        addFinding("lost/" + host, "fail", "host", text, advice, 720, host);
        addNews("fail", text, 720, host);
        return this;
    }

    /** A host with a firewall: TCP passes, no datagram does. */
    RecordedStates shut(int host) {
        List<Integer> others = others(host);
        links(host).put("pending", others);
        String text =
                "%s exchanges no frames with %s and %d more: they take other ways"
                        .formatted(name(host), name(others.getFirst()), others.size() - 1);
        String advice = "let TCP and UDP of the mesh's ports through between the hosts, both ways";
        int[] all = IntStream.concat(IntStream.of(host), ints(others)).toArray();
        addFinding("link/" + host, "warn", "connections", text, advice, 5_000, all);
        return this;
    }

    /** Two hosts without a connection. */
    RecordedStates parted(int one, int other) {
        links(one).put("missing", List.of(other));
        links(other).put("missing", List.of(one));
        String text = name(one) + " and " + name(other) + " have none: frames take another way";
        String advice = "let TCP and UDP of the mesh's ports through between them, both ways";
        String key = "link/" + one + "-" + other;
        addFinding(key, "warn", "connection", text, advice, 95, one, other);
        addNews("warn", name(one) + " has no connection to " + name(other), 95, one, other);
        return this;
    }

    /** A host that others reach by sleeve only. */
    RecordedStates slow(int host, int... others) {
        links(host).put("sleeve", IntStream.of(others).boxed().toList());
        String why = "fastdp is on hold: no heartbeat for 10 s";
        Map<String, String> reasons = new HashMap<>();
        IntStream.of(others).forEach(other -> reasons.put(String.valueOf(other), why));
        links(host).put("why", reasons);
        return this;
    }

    /** A mesh in two halves that do not reach each other. */
    RecordedStates split() {
        int half = hosts / 2;
        for (int host = 1; host <= hosts; host++) {
            int from = host <= half ? 1 : half + 1;
            int to = host <= half ? half : hosts;
            links(host).put("only", IntStream.rangeClosed(from, to).boxed().toList());
        }
        int[] cut = IntStream.rangeClosed(half + 1, hosts).toArray();
        String text =
                "find no way from here to %s, %s and %d more"
                        .formatted(name(half + 1), name(half + 2), cut.length - 2);
        String advice = "weave trace says which connections it would take";
        addFinding("cut", "fail", "frames", text, advice, 45, cut);
        return this;
    }

    /** Names that hosts, containers and DNS may have, and that mean something to browsers. */
    RecordedStates hostile() {
        state.put("host/" + peer(3), host(3, SCRIPT));
        Map<String, Object> container = new LinkedHashMap<>();
        container.put("name", SCRIPT);
        container.put("namespace", SCRIPT);
        container.put("addresses", List.of("10.47.0.1"));
        container.put("names", List.of(SCRIPT + ".weave.local."));
        state.put("container/" + peer(3) + "/hostile", container);
        addFinding("hostile", "warn", SCRIPT, SCRIPT, SCRIPT, 10, 3);
        addNews("warn", SCRIPT, 10, 3);
        return this;
    }

    /** A host with the longest name there is. */
    RecordedStates longNamed(int host) {
        state.put("host/" + peer(host), host(host, "long-".repeat(50) + "named"));
        return this;
    }

    /** Numbers of all connections of a host. */
    RecordedStates measured(int host) {
        state.put("rates/" + peer(host), rates(host));
        return this;
    }

    /** 90 MB/s between two hosts. */
    RecordedStates busy(int host, int other) {
        state.put("rates/" + peer(host), Map.of(other, List.of(300, 0, 90_000_000, 0)));
        return this;
    }

    Map<String, List<Integer>> rates(int host) {
        Map<String, List<Integer>> rates = new LinkedHashMap<>();
        for (int other : others(host)) {
            int received = random.nextInt(4) > 0 ? 0 : random.nextInt(90_000_000);
            int lost = random.nextInt(40) == 0 ? random.nextInt(30) : 0;
            int micros = 150 + random.nextInt(400) * (1 + random.nextInt(3));
            rates.put(String.valueOf(other), List.of(micros, received, received / 9, lost));
        }
        return rates;
    }

    /** What the daemon sends first. */
    String state(String build) {
        return json(Map.of("build", build, "at", System.currentTimeMillis(), "set", now(state)));
    }

    /** What it sends after a change. */
    static String change(Map<String, ?> set, List<String> deleted) {
        return json(Map.of("at", System.currentTimeMillis(), "set", now(set), "del", deleted));
    }

    String name(int host) {
        return hosts <= 3
                ? "host" + host
                : hosts <= 30
                        ? String.format(Locale.ROOT, "node-%02d.example.com", host)
                        : String.format(
                                Locale.ROOT,
                                "%s-worker-%03d",
                                host % 3 == 0 ? "paris" : "oslo",
                                host);
    }

    static String peer(int host) {
        return String.format(Locale.ROOT, "7a:2f:9e:01:%02x:%02x", host >> 8, host & 0xff);
    }

    Map<String, Object> host(int host, String name) {
        Map<String, Object> value = new LinkedHashMap<>();
        value.put("id", host);
        value.put("name", name);
        value.put("weaved", true);
        value.put("since", NOW - 86_400_000L * (1 + host % 9));
        value.put("addresses", Math.round(1000.0 / hosts) / 10.0);
        return value;
    }

    Map<String, Object> container(int host, int at) {
        String application = APPLICATIONS.get((host + at) % APPLICATIONS.size());
        int number = 256 * host + at;
        Map<String, Object> value = new LinkedHashMap<>();
        value.put("name", application + "-" + host + "-" + at);
        value.put(
                "addresses",
                List.of("10.%d.%d.%d".formatted(32 + (number >> 16), (number >> 8) & 255, at)));
        value.put("names", List.of(application + ".weave.local."));
        return value;
    }

    private Map<String, Object> self() {
        Map<String, Object> self = new LinkedHashMap<>();
        self.put("host", peer(1));
        self.put("version", "0.1.0");
        self.put("encryption", true);
        self.put("range", "10.32.0.0/12");
        self.put("domain", "weave.local.");
        self.put("bridge", "weave");
        self.put("ready", true);
        self.put("since", NOW - 86_400_000);
        return self;
    }

    private void addContainer(int host, int at) {
        state.put("container/" + peer(host) + "/" + at, container(host, at));
    }

    @SuppressWarnings("unchecked")
    private Map<String, Object> links(int host) {
        return (Map<String, Object>)
                state.computeIfAbsent("links/" + peer(host), _ -> new LinkedHashMap<>());
    }

    private void addFinding(
            String key,
            String level,
            String subject,
            String text,
            String advice,
            int ago,
            int... ids) {
        Map<String, Object> finding = new LinkedHashMap<>();
        finding.put("level", level);
        finding.put("subject", subject);
        finding.put("text", text);
        finding.put("advice", advice);
        finding.put("since", NOW - ago * 1000L);
        finding.put("hosts", ids);
        state.put("finding/" + key, finding);
    }

    private void addNews(String level, String text, int ago, int... ids) {
        Map<String, Object> news = new LinkedHashMap<>();
        news.put("at", NOW - ago * 1000L);
        news.put("text", text);
        news.put("level", level);
        news.put("hosts", ids);
        state.put("news/" + state.size(), news);
    }

    private List<Integer> others(int host) {
        return IntStream.rangeClosed(1, hosts).filter(other -> other != host).boxed().toList();
    }

    private static IntStream ints(List<Integer> numbers) {
        return numbers.stream().mapToInt(Integer::intValue);
    }

    /** Recorded times are as long ago as they were then. */
    private static Object now(Object value) {
        long later = System.currentTimeMillis() - NOW;
        return switch (value) {
            case Map<?, ?> map -> {
                Map<Object, Object> moved = new LinkedHashMap<>();
                map.forEach((key, each) -> moved.put(key, now(each)));
                yield moved;
            }
            case Long time when time > NOW / 2 -> time + later;
            default -> value;
        };
    }

    private static String json(Object value) {
        try {
            return MAPPER.writeValueAsString(value);
        } catch (JsonProcessingException impossible) {
            throw new AssertionError(impossible);
        }
    }
}
