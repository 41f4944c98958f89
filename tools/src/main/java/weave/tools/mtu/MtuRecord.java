package weave.tools.mtu;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.core.fastdp.FastMtu;
import weave.gossip.mesh.AddressText;
import weave.gossip.store.StateStore;

/**
 * What the state file keeps about the MTU. Its lines are a word and a value; unknown or damaged
 * ones are skipped.
 *
 * @param applied the last MTU in use; 0 if an earlier release wrote the state
 * @param former earlier MTUs that running containers may still have
 * @param mesh the MTU that Weave Net or older peers have imposed; 0 for none
 * @param neighbour the host whose route has chosen the uplink
 */
record MtuRecord(int applied, Set<Integer> former, int mesh, Optional<InetAddress> neighbour) {
    private static final String KEY = "mtu";

    MtuRecord {
        former = Set.copyOf(former);
    }

    static MtuRecord read(StateStore store) {
        return parse(new String(store.get(KEY).orElse(new byte[0]), UTF_8));
    }

    static MtuRecord parse(String text) {
        return new MtuRecord(
                sizes(text, "applied").findFirst().orElse(0),
                sizes(text, "former").collect(Collectors.toSet()),
                sizes(text, "mesh").findFirst().orElse(0),
                values(text, "neighbour")
                        .flatMap(one -> Stream.ofNullable(AddressText.literal(one)))
                        .findFirst());
    }

    private static Stream<String> values(String text, String word) {
        return text.lines()
                .filter(line -> line.startsWith(word + " "))
                .map(line -> line.substring(word.length() + 1));
    }

    private static Stream<Integer> sizes(String text, String word) {
        return values(text, word)
                .filter(value -> value.matches("[0-9]{1,5}"))
                .map(Integer::valueOf)
                .filter(size -> size >= FastMtu.MIN && size <= FastMtu.MAX);
    }

    /** A full disk delays the write, and must not delay the change. */
    void write(StateStore store) {
        if (!equals(read(store))) {
            store.putOrDefer(KEY, text().getBytes(UTF_8));
        }
    }

    String text() {
        StringBuilder text = new StringBuilder("applied " + applied + "\n");
        former.stream().sorted().forEach(mtu -> text.append("former " + mtu + "\n"));
        if (mesh != 0) {
            text.append("mesh " + mesh + "\n");
        }
        neighbour.ifPresent(ip -> text.append("neighbour " + AddressText.of(ip) + "\n"));
        return text.toString();
    }

    /** The record after a change to this MTU. */
    MtuRecord applying(int mtu) {
        Set<Integer> earlier = new HashSet<>(former);
        earlier.add(applied);
        earlier.removeAll(List.of(0, mtu));
        return new MtuRecord(mtu, earlier, mesh, neighbour);
    }

    MtuRecord settled() {
        return new MtuRecord(applied, Set.of(), mesh, neighbour);
    }

    MtuRecord with(int meshMtu, Optional<InetAddress> decisive) {
        return new MtuRecord(applied, former, meshMtu, decisive);
    }
}
