package weave.tools.tune;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import weave.kernel.link.Link;

/** Stacks devices on a {@link ConstructedHost}, and runs the commands that the advice prints. */
final class ConstructedUplink {
    static final DaemonFacts KERNEL = daemon("vxlan");

    /** The topics that concern the uplink's devices. */
    private static final Set<Topic> TOPICS =
            Set.of(Topic.BALANCE, Topic.OFFLOADS, Topic.QUEUES, Topic.RSS, Topic.RINGS, Topic.IRQ);

    final ConstructedHost host;

    private final Map<String, ConstructedNic> nics = new LinkedHashMap<>();
    private final Map<String, Map<String, String>> features = new HashMap<>();

    ConstructedUplink(Path root) {
        host = new ConstructedHost(root, 0);
        host.programs = this::run;
    }

    static DaemonFacts daemon(String datapath) {
        return new DaemonFacts(
                datapath, !datapath.equals("vxlan"), false, 1376, Map.of(), List.of(), false);
    }

    /** Adds a device; master and parent may be null. */
    Link device(String name, String kind, Link master, Link parent) {
        Link link =
                ConstructedHost.link(
                        host.links.size() + 2,
                        name,
                        kind,
                        master == null ? 0 : master.index(),
                        parent == null ? 0 : parent.index());
        host.links.add(link);
        features.put(name, new LinkedHashMap<>(Map.of("tx-tcp-segmentation", "on")));
        return link;
    }

    Link bond(String mode, String hashPolicy, Link master) {
        host.write(Nic.folder("bond0") + "bonding/mode", mode + " 4");
        host.write(Nic.folder("bond0") + "bonding/xmit_hash_policy", hashPolicy + " 0");
        return device("bond0", "bond", master, null);
    }

    ConstructedNic nic(String name, Driver driver, int node, int queues, Link master) {
        ConstructedNic nic =
                new ConstructedNic(host, device(name, "", master, null), driver, node, queues);
        nics.put(name, nic);
        return nic;
    }

    void feature(String device, String feature, String state) {
        features.get(device).put(feature, state);
    }

    Inspection inspect(DaemonFacts daemon) {
        List<String> lines = new ArrayList<>(List.of("       CPU0  CPU1"));
        nics.values().forEach(nic -> lines.addAll(nic.interruptLines()));
        host.write("/proc/interrupts", String.join("\n", lines));
        return host.inspect(daemon);
    }

    List<String> commands(DaemonFacts daemon, Topic topic) {
        return commands(inspect(daemon).only(Set.of(topic)).advice());
    }

    private static List<String> commands(List<Advice> advice) {
        return advice.stream().flatMap(one -> one.commands().stream()).toList();
    }

    List<String> findings(DaemonFacts daemon) {
        return inspect(daemon).only(TOPICS).advice().stream().map(Advice::finding).toList();
    }

    /** As with {@code --apply}, what follows a restart of a NIC comes from a new inspection. */
    void followAdvice(DaemonFacts daemon) {
        for (boolean resetsLink : List.of(true, false)) {
            List<Advice> advice = inspect(daemon).only(TOPICS).advice();
            commands(advice.stream().filter(one -> one.resetsLink() == resetsLink).toList())
                    .forEach(this::execute);
        }
    }

    void follow(DaemonFacts daemon, Topic topic) {
        commands(daemon, topic).forEach(this::execute);
    }

    private void execute(String line) {
        List<String> words = List.of(line.replace("'", "").split(" "));
        switch (words.getFirst()) {
            case "echo" -> {
                host.write(words.get(3), words.get(1));
                host.write(words.get(3).replace("smp_", "effective_"), words.get(1));
            }
            case "sysctl" -> {
                String[] assignment = words.get(2).split("=", 2);
                host.write("/proc/sys/" + assignment[0].replace('.', '/'), assignment[1]);
            }
            case "ip" ->
                    host.write(
                            Nic.folder(words.get(4)) + "bonding/" + words.get(7),
                            words.get(8) + " 1");
            default -> {
                try {
                    run(words);
                } catch (IOException e) {
                    throw new UncheckedIOException(line, e);
                }
            }
        }
    }

    private String run(List<String> command) throws IOException {
        if (command.getFirst().equals("ip") && nics.containsKey(command.getLast())) {
            return "[{\"max_mtu\": 9702}]";
        }
        if (!command.getFirst().equals("ethtool") || command.size() < 3) {
            throw new IOException("Operation not supported");
        }
        String device = command.get(2);
        if (command.get(1).equals("-K")) {
            feature(device, command.get(3), command.get(4));
            return "";
        }
        if (command.get(1).equals("-k")) {
            return features.get(device).entrySet().stream()
                    .map(one -> "\t" + one.getKey() + ": " + one.getValue() + "\n")
                    .collect(Collectors.joining());
        }
        if (!nics.containsKey(device)) {
            throw new IOException("Operation not supported");
        }
        return nics.get(device).ethtool(command.get(1), command.subList(3, command.size()));
    }
}
