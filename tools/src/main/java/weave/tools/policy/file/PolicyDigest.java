package weave.tools.policy.file;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import weave.core.policy.ClusterRule;
import weave.core.policy.NamespacePolicy;
import weave.core.policy.Peer;
import weave.core.policy.TieredPolicy;
import weave.gossip.membership.Digest;

/** Identifies the policies of a file, whatever its comments, layout and order of objects. */
public final class PolicyDigest {
    private PolicyDigest() {}

    /** A SHA-256 hash, in hexadecimal. */
    public static String of(
            List<NamespacePolicy> policies, List<TieredPolicy> tiered, AuditedPolicies audited) {
        return Digest.of(
                        Stream.concat(
                                        texts(policies, tiered),
                                        texts(audited.policies(), audited.tiered())
                                                .map(text -> PolicyMode.AUDIT + "\n" + text))
                                .map(text -> Digest.of(bytes(text)))
                                .sorted()
                                .map(digest -> bytes(digest.toString()))
                                .toArray(byte[][]::new))
                .toString();
    }

    private static Stream<String> texts(List<NamespacePolicy> policies, List<TieredPolicy> tiered) {
        return Stream.concat(
                        policies.stream().map(PolicyFormatter::describe),
                        tiered.stream()
                                .filter(policy -> !policy.rules().isEmpty())
                                .map(PolicyDigest::describe))
                .map(lines -> String.join("\n", lines));
    }

    private static List<String> describe(TieredPolicy policy) {
        ClusterRule first = policy.rules().getFirst();
        Peer.Workloads subject = new Peer.Workloads(first.selector(), first.namespaces());
        return Stream.concat(
                        Stream.of(policy.tier().name()),
                        PolicyFormatter.describe(policy, subject).stream())
                .toList();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
