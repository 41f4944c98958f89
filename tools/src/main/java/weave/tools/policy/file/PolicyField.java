package weave.tools.policy.file;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A value within a policy object, with its position for messages. Unknown fields are rejected:
 * ignoring a misspelt one could allow traffic that it was meant to block.
 *
 * @param source the file; empty if messages need no position
 * @param owner the policy's name followed by ": "; empty until it is known
 * @param path from the object's root, such as {@code spec.ingress[0]}
 */
record PolicyField(String source, String owner, String path, SyntaxNode node) {
    private static final int SHOWN_MAX = 60;

    static PolicyField root(String source, SyntaxNode object) {
        return new PolicyField(source, "", "", object);
    }

    /** A copy whose messages name this policy. */
    PolicyField withOwner(String policy) {
        return new PolicyField(source, truncate(policy) + ": ", path, node);
    }

    /** Checks that this is an object with no fields other than these, and returns it. */
    PolicyField allowOnly(String... names) {
        if (node.type() != SyntaxNode.Type.OBJECT) {
            throw invalid("an object with " + String.join(", ", names));
        }
        for (SyntaxNode field : node.children()) {
            if (!Arrays.asList(names).contains(field.key())) {
                throw new PolicyException(
                        "%s%s%sunknown field %s: expected one of %s"
                                .formatted(
                                        field(field).position(),
                                        owner,
                                        path.isEmpty() ? "" : path + ": ",
                                        truncate(field.key()),
                                        String.join(", ", names)));
            }
        }
        return this;
    }

    /** A field, even if it is null. */
    Optional<PolicyField> findIncludingNull(String name) {
        if (node.type() == SyntaxNode.Type.OBJECT) {
            for (SyntaxNode field : node.children()) {
                if (field.key().equals(name)) {
                    return Optional.of(field(field));
                }
            }
        }
        return Optional.empty();
    }

    /** A field; empty if it is absent or null. */
    Optional<PolicyField> find(String name) {
        return findIncludingNull(name).filter(field -> field.node.type() != SyntaxNode.Type.NULL);
    }

    private PolicyField field(SyntaxNode field) {
        String name = truncate(field.key());
        return new PolicyField(source, owner, path.isEmpty() ? name : path + "." + name, field);
    }

    /** A required field. */
    PolicyField required(String name) {
        return find(name).orElseThrow(() -> missing(name));
    }

    PolicyException missing(String name) {
        String subject = path.isEmpty() ? "" : path + ": ";
        return new PolicyException(position() + owner + subject + truncate(name) + " is missing");
    }

    /** A required string field. */
    String text(String name) {
        return required(name).text();
    }

    /** This value as a string. As in Kubernetes, numbers and booleans must be quoted in YAML. */
    String text() {
        if (!node.isText()) {
            throw invalid("a string; quote numbers and booleans");
        }
        return node.text();
    }

    /** The elements of a list; none if it is absent. */
    Stream<PolicyField> list(String name) {
        Optional<PolicyField> list = find(name);
        if (list.isPresent() && list.get().node.type() != SyntaxNode.Type.LIST) {
            throw list.get().invalid("a list");
        }
        return list.map(PolicyField::children).orElseGet(Stream::empty);
    }

    /** The fields of an object, or the elements of a list. */
    Stream<PolicyField> children() {
        List<SyntaxNode> all = node.children();
        return node.type() == SyntaxNode.Type.OBJECT
                ? all.stream().map(this::field)
                : IntStream.range(0, all.size())
                        .mapToObj(i ->
                                new PolicyField(source, owner, path + "[" + i + "]", all.get(i)));
    }

    /** Whether a field has elements or fields of its own. */
    boolean hasContent(String name) {
        return find(name).filter(field -> !field.node.children().isEmpty()).isPresent();
    }

    /** Returns the exception that rejects this value. */
    PolicyException invalid(String expected) {
        return new PolicyException(position() + owner + describe() + ": expected " + expected);
    }

    /** Such as {@code spec.policyTypes[0] is "ingress"}. */
    String describe() {
        StringBuilder text = new StringBuilder();
        node.appendJson(text, SHOWN_MAX);
        return (path.isEmpty() ? "the object" : path) + " is " + truncate(text.toString());
    }

    /** Such as {@code policy.yaml, line 7: }. Objects from the API server have no lines. */
    String position() {
        return source.isEmpty()
                ? ""
                : source + (node.line() > 0 ? ", line " + node.line() : "") + ": ";
    }

    static String truncate(String text) {
        return text.length() <= SHOWN_MAX ? text : text.substring(0, SHOWN_MAX) + "…";
    }
}
