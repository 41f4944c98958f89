package weave.tools.discovery;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import weave.gossip.mesh.PeerSyntax;
import weave.gossip.text.PlainText;

/** Peers separated by white space or commas; {@code #} starts a comment. */
final class PeerListText {
    static final int LENGTH_MAX = 1 << 20;

    private static final Pattern SEPARATOR = Pattern.compile("[,\\s\\p{Z}]+");

    private PeerListText() {}

    /** Messages never quote the text, which may be a secret that was named by mistake. */
    static List<String> read(InputStream in) throws IOException {
        byte[] bytes = in.readNBytes(LENGTH_MAX + 1);
        if (bytes.length > LENGTH_MAX) {
            throw new IOException("the list is longer than 1 MiB");
        }
        List<String> peers = new ArrayList<>();
        List<String> lines = PlainText.ofFile(bytes).lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).split("#", 2)[0];
            List<String> words = SEPARATOR.splitAsStream(line).filter(w -> !w.isEmpty()).toList();
            if (!words.stream().allMatch(PeerSyntax::isValid)) {
                throw new IOException(
                        "line " + (i + 1) + ": want host[:port], with a name or an IP address");
            }
            peers.addAll(words);
        }
        return peers;
    }
}
