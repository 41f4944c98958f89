package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import weave.testkit.Await;

/**
 * Two hosts with real dockerd and weaved, and the steps that a user takes there. The second host's
 * Docker has {@code --live-restore}. The seed chooses containers and options, but not the timing.
 */
final class DockerHistory implements AutoCloseable {
    enum Step {
        RUN,
        RUN_WITH_LABEL,
        ATTACH,
        RENAME,
        CONNECT,
        DISCONNECT,
        STOP,
        START,
        REMOVE,
        PRUNE_NETWORKS,
        PRUNE_ALL
    }

    /** What is down during some steps. */
    enum Outage {
        NONE,

        /** Docker retries each driver call for 15 s meanwhile. */
        WEAVED,

        /** dockerd restarts before the steps. */
        DOCKER,

        /** Both stop, and dockerd starts first. */
        DOCKER_FIRST
    }

    /** The steps that can succeed without the driver. */
    static final List<Step> OFFLINE =
            List.of(Step.RUN_WITH_LABEL, Step.RENAME, Step.STOP, Step.REMOVE, Step.PRUNE_ALL);

    private static final List<String> POLICIES = List.of("no", "on-failure", "unless-stopped");

    private final Map<Host, Docker> dockers = new LinkedHashMap<>();
    private final List<Host> hosts;
    private final long seed;
    private final Random random;
    private final List<String> log = new ArrayList<>();
    private final Set<String> mustRun = new HashSet<>();
    private final Set<String> attached = new HashSet<>();
    private int serial;

    DockerHistory(Lab lab, long seed) {
        this.seed = seed;
        this.random = new Random(seed);
        this.hosts = List.of(lab.host("one").keepMounts(), lab.host("two").keepMounts());
        lab.cable(hosts.getFirst(), hosts.getLast());
    }

    void begin() throws IOException {
        hosts.forEach(this::launch);
        dockers.put(hosts.getFirst(), Docker.newest(hosts.getFirst()));
        dockers.put(hosts.getLast(), Docker.newest(hosts.getLast(), "--live-restore"));
        hosts.forEach(Host::awaitAnswers);
        hosts.getFirst().awaitConnectedTo(hosts.getLast());
        converge(false);
    }

    /**
     * No other test uses these subnets: a daemon keeps an address while any network namespace of
     * the machine has it, and tests run in parallel.
     */
    private void launch(Host host) {
        host.launch(
                "--name=" + host.peerName(),
                "--plugin",
                "--attach=label",
                "--docker-api=unix:///run/docker.sock",
                "--ipalloc-default-subnet=10.37.64.0/18",
                "--peers=" + hosts.get(1 - hosts.indexOf(host)).address());
    }

    /** Takes one to three random steps, every fourth time during an outage. */
    void runRandom() {
        Outage outage = random.nextInt(4) == 0 ? pick(List.of(Outage.values())) : Outage.NONE;
        List<Step> possible = new ArrayList<>(List.of(Step.values()));
        possible.addAll(List.of(Step.RUN, Step.RUN, Step.RUN, Step.CONNECT));
        List<Step> from = outage == Outage.NONE || outage == Outage.DOCKER ? possible : OFFLINE;
        Step[] steps = new Step[1 + random.nextInt(3)];
        for (int i = 0; i < steps.length; i++) {
            steps[i] = pick(from);
        }
        run(random.nextInt(2), outage, steps);
    }

    /** Takes steps on a host, and waits until both hosts agree with Docker. */
    void run(int number, Outage outage, Step... steps) {
        Host host = hosts.get(number);
        Docker docker = dockers.get(host);
        note(host.nickname() + ", outage " + outage + ": " + List.of(steps));
        boolean isWeavedDown = outage == Outage.WEAVED || outage == Outage.DOCKER_FIRST;
        if (outage == Outage.DOCKER || outage == Outage.DOCKER_FIRST) {
            if (number == 0) {
                for (JsonNode container : DockerChecker.containers(docker)) {
                    attached.remove(id(container));
                    if (container.at("/HostConfig/RestartPolicy/Name").asText().equals("no")) {
                        mustRun.remove(id(container));
                    }
                }
            }
            docker.stop();
        }
        if (isWeavedDown) {
            host.terminate();
        }
        if (outage == Outage.DOCKER || outage == Outage.DOCKER_FIRST) {
            docker.start();
            assertFalse(docker.log().contains("Unable to locate plugin"), "dockerd waited");
        }
        for (Step step : steps) {
            take(host, docker, step);
        }
        if (isWeavedDown) {
            launch(host);
            host.awaitAnswers();
        }
        converge(false);
    }

    private void take(Host host, Docker docker, Step step) {
        List<JsonNode> all = DockerChecker.containers(docker);
        Predicate<JsonNode> isRunning = one -> one.at("/State/Running").asBoolean();
        Predicate<JsonNode> isInShop = one -> one.at("/NetworkSettings/Networks").has("shop");
        switch (step) {
            case RUN -> {
                String network = random.nextInt(3) == 0 ? shop(docker) : awaitDefault(docker);
                start(docker, all, "--network=" + network, alias());
            }
            case RUN_WITH_LABEL ->
                    start(docker, all, "--network=bridge", hostname(), "--label=WEAVE_CIDR=");
            case ATTACH -> {
                String id = start(docker, all, "--network=bridge", hostname());
                host.weave("attach", id).orFail();
                attached.add(id);
            }
            case RENAME ->
                    choose(all, _ -> true).ifPresent(id -> docker(docker, "rename", id, name(all)));
            case CONNECT -> {
                String alias = "--alias=alias" + random.nextInt(3);
                choose(all, isInShop.negate())
                        .ifPresent(id ->
                                docker(docker, "network", "connect", alias, shop(docker), id));
            }
            case DISCONNECT ->
                    choose(all, isInShop.and(isRunning))
                            .ifPresent(id -> docker(docker, "network", "disconnect", "shop", id));
            case STOP -> choose(all, isRunning).ifPresent(id -> end(docker, id, "stop"));
            // A container of a network that the user has pruned cannot start, whatever the driver.
            case START ->
                    choose(all, isRunning.or(isInShop).negate())
                            .ifPresent(id -> {
                                docker(docker, "start", id);
                                mustRun.add(id);
                            });
            case REMOVE -> choose(all, _ -> true).ifPresent(id -> end(docker, id, "rm", "-f"));
            case PRUNE_NETWORKS, PRUNE_ALL -> {
                String object = step == Step.PRUNE_ALL ? "system" : "network";
                docker(docker, object, "prune", "-f");
                if (step == Step.PRUNE_NETWORKS) {
                    converge(false);
                } else if (!host.isRunning()) {
                    // Containers that wait for the driver count as stopped, and are gone.
                    all.stream().filter(isRunning.negate()).forEach(one -> mustRun.remove(id(one)));
                }
            }
        }
    }

    private String start(Docker docker, List<JsonNode> all, String... options) {
        List<String> run = new ArrayList<>(List.of("run", "-d", "--name=" + name(all)));
        run.addAll(List.of("--stop-signal=KILL", "--restart=" + pick(POLICIES)));
        run.addAll(List.of(options));
        run.addAll(List.of(Docker.IMAGE, "sleep", "36000"));
        String id = docker(docker, run.toArray(String[]::new)).strip();
        mustRun.add(id);
        return id;
    }

    private void end(Docker docker, String id, String... command) {
        List<String> whole = new ArrayList<>(List.of(command));
        whole.add(id);
        docker(docker, whole.toArray(String[]::new));
        mustRun.remove(id);
        attached.remove(id);
    }

    /** The first free name, so that names are reused, and shared between the hosts. */
    private static String name(List<JsonNode> all) {
        List<String> taken = all.stream().map(one -> one.path("Name").asText()).toList();
        int number = 0;
        while (taken.contains("/web" + number)) {
            number++;
        }
        return "web" + number;
    }

    private String alias() {
        return "--network-alias=alias" + random.nextInt(3);
    }

    private String hostname() {
        return "--hostname=h" + ++serial + ".weave.local";
    }

    private static String awaitDefault(Docker docker) {
        Await.until("the network weave exists", Host.SOON, () -> has(docker, "weave"));
        return "weave";
    }

    /** Creates the second network if it is missing, with the same options on both hosts. */
    private String shop(Docker docker) {
        if (!has(docker, "shop")) {
            String create =
                    "network create --driver=weavemesh --ipam-driver=weavemesh"
                            + " --subnet=10.41.201.0/24 --gateway=10.41.201.1"
                            + " --aux-address=printer=10.41.201.3 shop";
            docker(docker, create.split(" "));
        }
        return "shop";
    }

    private static boolean has(Docker docker, String network) {
        return docker.docker("network", "inspect", network).exit() == 0;
    }

    private Optional<String> choose(List<JsonNode> all, Predicate<JsonNode> wanted) {
        List<JsonNode> fitting = all.stream().filter(wanted).toList();
        return fitting.isEmpty() ? Optional.empty() : Optional.of(id(pick(fitting)));
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static String id(JsonNode container) {
        return container.path("Id").asText();
    }

    private String docker(Docker docker, String... command) {
        note("    docker " + String.join(" ", command).replaceAll("(\\w{12})\\w{52}", "$1"));
        return docker.docker(command).orFail();
    }

    private void note(String line) {
        log.add(line);
        System.out.println(line);
    }

    /** Waits until the addresses of ended containers are released too. */
    void end() {
        converge(true);
    }

    private void converge(boolean isSettled) {
        List<String> differences = new ArrayList<>();
        Await.until(
                () -> "seed " + seed + ": " + differences + " after\n" + String.join("\n", log),
                Host.SOON,
                () -> {
                    differences.clear();
                    differences.addAll(DockerChecker.check(dockers, mustRun, attached, isSettled));
                    return differences.isEmpty();
                });
    }

    @Override
    public void close() {
        dockers.values().forEach(Docker::close);
    }
}
