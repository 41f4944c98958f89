package weave.tools.workload;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import weave.gossip.ipam.Cidr;
import weave.gossip.store.StateStore;

/**
 * What of the attendance survives a restart, as lines of text:
 *
 * <pre>
 *   attached     ident                        whoever is alone in its namespace
 *   namespaces   keeper TAB ident TAB cidr …  whoever was attached, with its addresses
 * </pre>
 *
 * A daemon that knows the first key only expects one ident for each namespace, and takes the
 * addresses back from whoever else is written there; so those who share one are not.
 *
 * @param idents all who were attached, or under whom addresses are filed
 * @param given the addresses of those of whom they are known
 */
record AttachmentRecord(Set<String> idents, Map<String, Set<Cidr>> given) {
    private static final String ALONE = "attached";
    private static final String NAMESPACES = "namespaces";
    private static final String SEPARATOR = "\t";

    static AttachmentRecord read(StateStore store) {
        Set<String> idents = new LinkedHashSet<>(lines(store, ALONE));
        Map<String, Set<Cidr>> given = new TreeMap<>();
        for (String line : lines(store, NAMESPACES)) {
            List<String> parts = Arrays.asList(line.split(SEPARATOR));
            idents.addAll(parts.subList(0, Math.min(2, parts.size())));
            if (parts.size() > 1) {
                given.put(parts.get(1), addresses(parts.subList(2, parts.size())));
            }
        }
        return new AttachmentRecord(idents, given);
    }

    static void write(StateStore store, Collection<PluggedNamespace> namespaces)
            throws IOException {
        Set<String> alone = new TreeSet<>();
        List<String> all = new ArrayList<>();
        for (PluggedNamespace namespace : namespaces) {
            if (namespace.shown().equals(Set.of(namespace.keeper()))) {
                alone.add(namespace.keeper());
            }
            for (String ident : namespace.shown()) {
                List<String> line = new ArrayList<>(List.of(namespace.keeper(), ident));
                namespace.addressesOf(ident).stream()
                        .map(Cidr::toString)
                        .sorted()
                        .forEach(line::add);
                all.add(String.join(SEPARATOR, line));
            }
        }
        all.sort(null);
        store.putAll(Map.of(ALONE, bytes(alone), NAMESPACES, bytes(all)));
    }

    private static List<String> lines(StateStore store, String key) {
        byte[] text = store.get(key).orElse(new byte[0]);
        return new String(text, StandardCharsets.UTF_8).lines().toList();
    }

    private static byte[] bytes(Collection<String> lines) {
        return String.join("\n", lines).getBytes(StandardCharsets.UTF_8);
    }

    private static Set<Cidr> addresses(List<String> texts) {
        Set<Cidr> addresses = new LinkedHashSet<>();
        for (String text : texts) {
            addresses.add(Cidr.parse(text));
        }
        return addresses;
    }
}
