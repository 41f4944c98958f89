package weave.tools.policy;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A part of an object, with its position for messages. Unknown fields are refused: a misspelt one
 * would open what it was to close.
 *
 * @param source the file
 * @param owner the policy's name followed by ": "; empty until it is known
 * @param path from the object's root, such as {@code spec.ingress[0]}
 */
record Fields(String source, String owner, String path, SyntaxNode node) {
    private static final int SHOWN_MAX = 60;

    static Fields root(String source, SyntaxNode object) {
        return new Fields(source, "", "", object);
    }

    /** The same part, whose messages name this policy. */
    Fields of(String policy) {
        return new Fields(source, shortened(policy) + ": ", path, node);
    }

    /** The same part, if it is an object with no other fields than these. */
    Fields only(String... names) {
        if (node.type() != SyntaxNode.Type.OBJECT) {
            throw wrong("an object with " + String.join(", ", names));
        }
        for (SyntaxNode field : node.children()) {
            if (!Arrays.asList(names).contains(field.key())) {
                throw new PolicyException(
                        "%s%s%sthere is no %s here, only %s"
                                .formatted(
                                        field(field).position(),
                                        owner,
                                        path.isEmpty() ? "" : path + ": ",
                                        shortened(field.key()),
                                        String.join(", ", names)));
            }
        }
        return this;
    }

    /** A field, even if it is null. */
    Optional<Fields> written(String name) {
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
    Optional<Fields> find(String name) {
        return written(name).filter(field -> field.node.type() != SyntaxNode.Type.NULL);
    }

    private Fields field(SyntaxNode field) {
        String name = shortened(field.key());
        return new Fields(source, owner, path.isEmpty() ? name : path + "." + name, field);
    }

    /** A field that must be there. */
    Fields required(String name) {
        return find(name).orElseThrow(() -> missing(name));
    }

    PolicyException missing(String name) {
        String subject = path.isEmpty() ? "" : path + ": ";
        return new PolicyException(position() + owner + subject + shortened(name) + " is missing");
    }

    /** A text that must be there. */
    String text(String name) {
        return required(name).text();
    }

    /** This part as text; numbers and the like have to be quoted in YAML, as Kubernetes wants. */
    String text() {
        if (!node.isText()) {
            throw wrong("a text, quoted if it looks like something else");
        }
        return node.text();
    }

    /** The elements of a list; none if it is absent. */
    Stream<Fields> list(String name) {
        Optional<Fields> list = find(name);
        if (list.isPresent() && list.get().node.type() != SyntaxNode.Type.LIST) {
            throw list.get().wrong("a list");
        }
        return list.map(Fields::children).orElseGet(Stream::empty);
    }

    /** The fields of an object, or the elements of a list. */
    Stream<Fields> children() {
        List<SyntaxNode> all = node.children();
        return node.type() == SyntaxNode.Type.OBJECT
                ? all.stream().map(this::field)
                : IntStream.range(0, all.size())
                        .mapToObj(i -> new Fields(source, owner, path + "[" + i + "]", all.get(i)));
    }

    /** Whether a field has elements or fields of its own. */
    boolean hasContent(String name) {
        return find(name).filter(field -> !field.node.children().isEmpty()).isPresent();
    }

    /** Refuses this part. */
    PolicyException wrong(String wanted) {
        return new PolicyException(position() + owner + described() + ": want " + wanted);
    }

    /** Such as {@code spec.policyTypes[0] is "ingress"}. */
    String described() {
        StringBuilder text = new StringBuilder();
        node.show(text, SHOWN_MAX);
        return (path.isEmpty() ? "the object" : path) + " is " + shortened(text.toString());
    }

    /** Such as {@code policy.yaml, line 7: }. Objects from the API server have no lines. */
    String position() {
        return source + (node.line() > 0 ? ", line " + node.line() : "") + ": ";
    }

    static String shortened(String text) {
        return text.length() <= SHOWN_MAX ? text : text.substring(0, SHOWN_MAX) + "…";
    }
}
