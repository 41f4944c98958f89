package weave.tools.mesh;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import weave.core.peer.PeerName;
import weave.gossip.mesh.KeyringStatus;
import weave.gossip.mesh.KeyringStatus.Neighbour;

/** The text of {@code weave password status}. */
public final class PasswordPage {
    private PasswordPage() {}

    /**
     * A table of the passwords, one of the connected peers, and what the tables leave out.
     *
     * @param members the connected members, which need no password; empty if this host is none
     */
    public static String of(KeyringStatus status, Optional<Set<PeerName>> members) {
        if (status.labels().isEmpty() && members.isEmpty()) {
            return "No password: traffic between hosts is not encrypted.\n";
        }
        List<Neighbour> peers =
                status.neighbours().stream()
                        .sorted(Comparator.comparing(PasswordPage::nickname))
                        .toList();
        Set<PeerName> certified = members.orElse(Set.of());
        String page =
                status.labels().isEmpty()
                        ? "No password: members are admitted by their certificates.\n"
                        : passwords(status.labels(), peers, certified);
        if (!peers.isEmpty()) {
            page += "\n" + peers(peers, certified);
        }
        String notes = notes(status);
        return notes.isEmpty() ? page : page + "\n" + notes;
    }

    private static String passwords(
            List<String> labels, List<Neighbour> peers, Set<PeerName> members) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("PASSWORD", "KNOWN BY", "NEEDED BY"));
        for (String label : labels) {
            long known = peers.stream().filter(peer -> peer.labels().contains(label)).count();
            String needed =
                    peers.stream()
                            .filter(peer -> peer.labels().equals(List.of(label)))
                            .filter(peer -> !members.contains(peer.name()))
                            .map(PasswordPage::nickname)
                            .collect(Collectors.joining(", "));
            rows.add(
                    List.of(
                            label,
                            known + " of " + peers.size() + " peers",
                            needed.isEmpty() ? "-" : needed));
        }
        return table(rows);
    }

    private static String peers(List<Neighbour> peers, Set<PeerName> members) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("PEER", "KEY EXCHANGE", "PASSWORDS"));
        for (Neighbour peer : peers) {
            String name = peer.name() + "(" + nickname(peer) + ")";
            String exchange = peer.hybrid() ? "x25519+ml-kem-768" : "x25519";
            String labels = peer.labels().isEmpty() ? "-" : String.join(", ", peer.labels());
            if (members.contains(peer.name())) {
                rows.add(List.of(name, exchange, labels + " (member)"));
            } else if (peer.labels().isEmpty()) {
                rows.add(List.of(name, "unencrypted", labels));
            } else {
                String note = peer.sendsProofs() ? "" : " (changes by restart only)";
                rows.add(List.of(name, exchange, labels + note));
            }
        }
        return table(rows);
    }

    private static String notes(KeyringStatus status) {
        String notes = "";
        if (status.acceptsUnencrypted()) {
            String lacking = status.labels().isEmpty() ? "certificate" : "password";
            notes += "Encryption transition: peers without a " + lacking + " are accepted.\n";
        }
        if (status.indirectPeers() > 0) {
            notes +=
                    "Peers without a connection to this host: "
                            + status.indirectPeers()
                            + ". Run this command there too.\n";
        }
        return notes;
    }

    private static String nickname(Neighbour peer) {
        return peer.nickName().replaceAll("\\p{Cc}", "?");
    }

    /** Pads the first two of three columns. */
    private static String table(List<List<String>> rows) {
        String format = "%-" + width(rows, 0) + "s  %-" + width(rows, 1) + "s  %s\n";
        return rows.stream()
                .map(row -> format.formatted(row.toArray()))
                .collect(Collectors.joining());
    }

    private static int width(List<List<String>> rows, int column) {
        return rows.stream().mapToInt(row -> row.get(column).length()).max().orElseThrow();
    }
}
