package weave.gossip.containers;

import io.netty.util.NetUtil;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import weave.core.peer.PeerName;
import weave.gossip.ipam.Cidr;
import weave.gossip.shared.SharedEntry;

/**
 * One state of a container, as its host tells it.
 *
 * @param facts none if it is deleted
 */
record Container(String ident, PeerName origin, List<Fact> facts, long version, long tombstone)
        implements SharedEntry<Container> {
    private static final int IDENT_LETTERS_MAX = 256;
    private static final int FACTS_MAX = 2_048;

    /** Those of the labels and as many beside. */
    private static final int LETTERS_MAX = 2 * Labels.BYTES_MAX;

    /** What a container and a fact take in memory beside their texts. */
    private static final int BYTES_PER_CONTAINER = 400;

    private static final int BYTES_PER_FACT = 150;

    Container {
        facts = List.copyOf(facts);
    }

    /** What makes states those of one container. */
    record Identity(String ident, PeerName origin) {}

    /** The first state of a container of ours; its labels have to be fitting. */
    static Container of(PeerName self, Entry entry, Map<String, String> labels) {
        List<Fact> facts = new ArrayList<>();
        if (!entry.namespace().isEmpty()) {
            facts.add(new Fact(Fact.NAMESPACE, "", sendable(entry.namespace())));
        }
        if (!entry.name().isEmpty()) {
            facts.add(new Fact(Fact.NAME, "", sendable(entry.name())));
        }
        labels.forEach(
                (key, value) -> facts.add(new Fact(Fact.LABEL, sendable(key), sendable(value))));
        entry.addresses().forEach(address -> facts.add(new Fact(Fact.ADDRESS, "", address)));
        for (Entry.Binding one : entry.bindings()) {
            facts.add(new Fact(Fact.BINDING, PeerName.format(one.mac()), one.address().toString()));
        }
        return new Container(sendable(entry.ident()), self, facts, 0, 0);
    }

    /**
     * The text as others read it. If it were any different, each would go on correcting the other.
     */
    private static String sendable(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
    }

    /** Whether it has a size that a container can have. Others are told of no other ones. */
    boolean isSound() {
        return !ident.isEmpty()
                && ident.length() <= IDENT_LETTERS_MAX
                && facts.size() <= FACTS_MAX
                && letters() <= LETTERS_MAX;
    }

    int letters() {
        int letters = ident.length();
        for (Fact fact : facts) {
            letters += fact.letters();
        }
        return letters;
    }

    /** About how many bytes it takes in memory. */
    int weight() {
        return BYTES_PER_CONTAINER + facts.size() * BYTES_PER_FACT + letters();
    }

    /** What is known of it; facts that we do not understand are not in it. */
    Entry entry() {
        String namespace = "";
        String name = "";
        Map<String, String> labels = new HashMap<>();
        List<String> addresses = new ArrayList<>();
        List<Entry.Binding> bindings = new ArrayList<>();
        for (Fact fact : facts) {
            switch (fact.kind()) {
                case Fact.NAMESPACE -> namespace = fact.value();
                case Fact.NAME -> name = fact.value();
                case Fact.LABEL -> labels.put(fact.key(), fact.value());
                case Fact.ADDRESS -> {
                    if (isAddress(fact.value())) {
                        addresses.add(fact.value());
                    }
                }
                case Fact.BINDING -> binding(fact).ifPresent(bindings::add);
                default -> {
                    // A later version's.
                }
            }
        }
        return new Entry(ident, namespace, name, labels, addresses, bindings);
    }

    private static Optional<Entry.Binding> binding(Fact fact) {
        try {
            long mac = PeerName.parse(fact.key()).value();
            return Optional.of(new Entry.Binding(mac, Cidr.parse(fact.value())));
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    private static boolean isAddress(String text) {
        return NetUtil.isValidIpV4Address(text)
                || NetUtil.isValidIpV6Address(text) && text.indexOf('%') < 0;
    }

    @Override
    public Identity identity() {
        return new Identity(ident, origin);
    }

    /**
     * A host that starts again begins with the first version again, so two states may have the same
     * one. What they say decides then, until the host has heard of it and raises the version.
     */
    @Override
    public boolean supersedes(Container other) {
        boolean isRival = version == other.version && tombstone == other.tombstone;
        return isRival
                ? Arrays.compare(facts.toArray(Fact[]::new), other.facts.toArray(Fact[]::new)) > 0
                : SharedEntry.super.supersedes(other);
    }

    @Override
    public Container withVersion(long newVersion) {
        return new Container(ident, origin, facts, newVersion, tombstone);
    }

    @Override
    public Container deleted(long nowSeconds) {
        return new Container(ident, origin, List.of(), version + 1, nowSeconds);
    }
}
