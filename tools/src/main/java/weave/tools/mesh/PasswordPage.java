package weave.tools.mesh;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import weave.gossip.mesh.KeyringStatus;
import weave.gossip.mesh.KeyringStatus.Neighbour;

/** The text of {@code weave password status}. */
public final class PasswordPage {
    private PasswordPage() {}

    /** A table of the passwords, one of the connected peers, and what the tables leave out. */
    public static String of(KeyringStatus status) {
        if (status.labels().isEmpty()) {
            return "No password: traffic between hosts is not encrypted.\n";
        }
        List<Neighbour> peers =
                status.neighbours().stream()
                        .sorted(Comparator.comparing(PasswordPage::nickname))
                        .toList();
        String page = passwords(status.labels(), peers);
        if (!peers.isEmpty()) {
            page += "\n" + peers(peers);
        }
        String notes = notes(status);
        return notes.isEmpty() ? page : page + "\n" + notes;
    }

    private static String passwords(List<String> labels, List<Neighbour> peers) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("PASSWORD", "KNOWN BY", "NEEDED BY"));
        for (String label : labels) {
            long known = peers.stream().filter(peer -> peer.labels().contains(label)).count();
            String needed =
                    peers.stream()
                            .filter(peer -> peer.labels().equals(List.of(label)))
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

    private static String peers(List<Neighbour> peers) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("PEER", "KEY EXCHANGE", "PASSWORDS"));
        for (Neighbour peer : peers) {
            String name = peer.name() + "(" + nickname(peer) + ")";
            if (peer.labels().isEmpty()) {
                rows.add(List.of(name, "unencrypted", "-"));
            } else {
                rows.add(
                        List.of(
                                name,
                                peer.hybrid() ? "x25519+ml-kem-768" : "x25519",
                                String.join(", ", peer.labels())
                                        + (peer.sendsProofs()
                                                ? ""
                                                : " (changes by restart only)")));
            }
        }
        return table(rows);
    }

    private static String notes(KeyringStatus status) {
        String notes = "";
        if (status.acceptsUnencrypted()) {
            notes += "Encryption transition: peers without a password are accepted.\n";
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
