package weave.tools.policy.file;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import weave.core.policy.NamespacePolicy;
import weave.tools.support.FileTrouble;

/**
 * Reads a file of policies: YAML documents or JSON, each a NetworkPolicy, a ClusterNetworkPolicy or
 * a List of them. Only one policy's syntax tree is in memory at a time.
 */
public final class PolicyFile {
    /** The content that explicitly declares an empty set of policies. */
    public static final String NO_POLICIES = "{apiVersion: v1, kind: List, items: []}";

    private static final int LENGTH_MAX = 64 << 20;
    private static final int DEPTH_MAX = 100;
    private static final int QUARANTINE_BYTES = 256;
    private static final int NAME_SET_BYTES = 128;

    private static final YAMLFactory YAML =
            YAMLFactory.builder()
                    .loaderOptions(limits())
                    .streamReadConstraints(
                            StreamReadConstraints.builder().maxNestingDepth(DEPTH_MAX).build())
                    .build();

    private final String source;
    private final Listener listener;
    private final TokenStream in;
    private final PolicyParser parser;

    /** The names so far, by namespace; ClusterNetworkPolicies have the empty one. */
    private final Map<String, Set<String>> names = new HashMap<>();

    /** Whether the file has had a policy or a list of items, even an empty one. */
    private boolean hasContent;

    /** Receives the objects in the file's order. */
    public interface Listener {
        /**
         * @param enforced the policy itself or, if it is faulty, its {@link Quarantine}
         */
        void policy(
                String name,
                List<NamespacePolicy> enforced,
                List<PolicyProblem> problems,
                boolean isAudited);

        /** A ClusterNetworkPolicy. */
        void tiered(TieredPolicyParser.Checked checked, boolean isAudited);

        /** An object is not a valid policy. Reading continues unless this throws. */
        void refused(PolicyException reason);
    }

    /** Opens the bytes of a file. */
    @FunctionalInterface
    public interface Content {
        InputStream open() throws IOException;
    }

    /** The file has neither an object nor a comment, as after an interrupted write. */
    public static final class Blank extends PolicyException {
        private static final long serialVersionUID = 1L;

        Blank(String source) {
            super(source + " is blank: for no policies, write " + NO_POLICIES);
        }
    }

    /** Applies the limit to pipes and growing files, whose length is not known in advance. */
    private static final class LimitedInputStream extends FilterInputStream {
        private long length;

        LimitedInputStream(InputStream in) {
            super(in);
        }

        @Override
        public int read(byte[] buffer, int offset, int most) throws IOException {
            int count = in.read(buffer, offset, most);
            length += count;
            if (length > LENGTH_MAX) {
                throw new IOException("it is larger than " + (LENGTH_MAX >> 20) + " MB");
            }
            return count;
        }

        /** The JDK's estimate seeks, which fails on a pipe. */
        @Override
        public int available() {
            return 0;
        }
    }

    private PolicyFile(String source, Listener listener, TokenStream in) {
        this.source = source;
        this.listener = listener;
        this.in = in;
        this.parser = new PolicyParser(in.budget());
    }

    private static LoaderOptions limits() {
        LoaderOptions options = new LoaderOptions();
        options.setCodePointLimit(LENGTH_MAX);
        options.setAllowDuplicateKeys(false);
        return options;
    }

    /**
     * Reads a file.
     *
     * @throws PolicyException if it is missing, blank, over a limit, or not YAML
     */
    public static void read(Path path, Listener listener) {
        read(path.toString(), content(path), listener);
    }

    /** The same for content from anywhere, with its name for messages. */
    public static void read(String source, Content content, Listener listener) {
        try (InputStream bytes = content.open()) {
            read(source, bytes, listener);
        } catch (IOException e) {
            throw unreadable(source, e);
        }
    }

    /**
     * A file's bytes, unparsed.
     *
     * @throws PolicyException if it is missing or too large
     */
    public static byte[] bytes(Path path) {
        try (InputStream bytes = new LimitedInputStream(content(path).open())) {
            return bytes.readAllBytes();
        } catch (IOException e) {
            throw unreadable(path.toString(), e);
        }
    }

    static Content content(Path path) {
        return () -> {
            if (Files.size(path) > LENGTH_MAX) {
                throw new PolicyException(path + " is larger than " + (LENGTH_MAX >> 20) + " MB");
            }
            return Files.newInputStream(path);
        };
    }

    private static PolicyException unreadable(String source, IOException e) {
        return e instanceof NoSuchFileException
                ? new PolicyException(source + ": there is no such file", e)
                : new PolicyException(source + " cannot be read: " + FileTrouble.reason(e), e);
    }

    public static void read(String source, InputStream bytes, Listener listener)
            throws IOException {
        YamlDecoder text = new YamlDecoder(new LimitedInputStream(bytes));
        try (JsonParser yaml = YAML.createParser(text)) {
            TokenStream in = new TokenStream(yaml, new MemoryBudget(), text::tokenRead);
            PolicyFile file = new PolicyFile(source, listener, in);
            file.documents();
            if (!file.hasContent && !text.hasComment()) {
                throw new Blank(source);
            }
        }
    }

    private void documents() throws IOException {
        try {
            while (in.next() != null) {
                object();
            }
        } catch (StreamConstraintsException e) {
            throw unreadable(lineOf(e), "it is nested too deeply, or a number is too long", e);
        } catch (JsonProcessingException e) {
            if (e.getCause() != null && e.getCause().getCause() instanceof IOException failure) {
                throw failure;
            }
            throw unreadable(lineOf(e), reason(e), e);
        } catch (MemoryBudget.Exceeded e) {
            String remedy = ": use fewer names and rules, or split a very long policy";
            throw unreadable(SyntaxNode.line(in.parser()), e.getMessage() + remedy, e);
        }
    }

    private PolicyException unreadable(int line, String reason, Exception cause) {
        return new PolicyException(
                source + ": cannot be read at line " + line + ": " + reason, cause);
    }

    private int lineOf(JsonProcessingException e) {
        if (e.getCause() instanceof MarkedYAMLException yaml && yaml.getProblemMark() != null) {
            // A missing colon or quote is noticed only in a later line.
            boolean isUnfinished =
                    yaml.getContextMark() != null
                            && String.valueOf(yaml.getContext()).startsWith("while scanning");
            return (isUnfinished ? yaml.getContextMark() : yaml.getProblemMark()).getLine() + 1;
        }
        JsonLocation at = e.getLocation();
        return at == null ? SyntaxNode.line(in.parser()) : at.getLineNr();
    }

    private static String reason(JsonProcessingException e) {
        if (e.getCause() instanceof MarkedYAMLException yaml
                && "while scanning an alias".equals(yaml.getContext())) {
            return "a value that begins with * needs quotes, as in \"*.example.com\"";
        }
        String reason =
                e.getCause() instanceof MarkedYAMLException yaml
                        ? yaml.getProblem()
                        : e.getOriginalMessage();
        return String.valueOf(reason).lines().findFirst().orElse("").strip();
    }

    /** Reads a document or a list's item. */
    private void object() throws IOException {
        long borrowed = in.budget().borrowed();
        int line = SyntaxNode.line(in.parser());
        boolean isObject = in.parser().currentToken() == JsonToken.START_OBJECT;
        accept(isObject ? SyntaxNode.object(line, fields()) : SyntaxNode.read(in, "", line));
        in.budget().release(borrowed);
    }

    /** Handles items as they are read: with kubectl's sorted keys, they precede the kind. */
    private List<SyntaxNode> fields() throws IOException {
        List<SyntaxNode> fields = new ArrayList<>();
        while (in.next() != JsonToken.END_OBJECT) {
            int at = SyntaxNode.line(in.parser());
            String key = in.key();
            if (key.equals("items") && in.parser().currentToken() == JsonToken.START_ARRAY) {
                hasContent = true;
                while (in.next() != JsonToken.END_ARRAY) {
                    object();
                }
                fields.add(new SyntaxNode(SyntaxNode.Type.LIST, key, at, "", List.of()));
            } else {
                fields.add(SyntaxNode.read(in, key, at));
            }
        }
        return fields;
    }

    private void accept(SyntaxNode node) {
        // A document between two separators, or after the last one, may be empty.
        if (node.type() == SyntaxNode.Type.NULL || (node.isText() && node.text().isEmpty())) {
            return;
        }
        PolicyField object = PolicyField.root(source, node);
        try {
            PolicyField at = object.find("kind").orElse(object);
            String kind = object.find("kind").map(field -> field.node().text()).orElse("");
            switch (kind) {
                case "List", "NetworkPolicyList", "ClusterNetworkPolicyList" -> {
                    // The items were already read; this only rejects a value that is not a list.
                    object.allowOnly("apiVersion", "kind", "metadata", "items")
                            .list("items")
                            .close();
                    PolicyMode.refuseOnList(object);
                    return;
                }
                case "NetworkPolicy" -> acceptNetworkPolicy(object);
                case "ClusterNetworkPolicy" -> acceptTiered(object);
                default -> throw unknownKind(at, kind);
            }
        } catch (PolicyException refused) {
            listener.refused(refused);
        }
        hasContent = true;
    }

    private void acceptTiered(PolicyField object) {
        TieredPolicyParser.Checked checked = TieredPolicyParser.policy(parser, object);
        requireNewName(object, "", checked.policy().name());
        listener.tiered(checked, PolicyMode.isAudited(object));
    }

    private void acceptNetworkPolicy(PolicyField object) {
        NamespacePolicy policy = parser.policy(object);
        requireNewName(object, policy.namespace(), policy.name());
        List<PolicyProblem> problems = PolicyValidator.check(object, policy);
        List<NamespacePolicy> enforced = List.of(policy);
        if (problems.stream().anyMatch(one -> one.kind() == PolicyProblem.Kind.FAULTY)) {
            enforced = Quarantine.of(object, policy);
            in.budget().retain((long) QUARANTINE_BYTES * enforced.size());
        }
        listener.policy(policy.fullName(), enforced, problems, PolicyMode.isAudited(object));
    }

    private static PolicyException unknownKind(PolicyField at, String kind) {
        String remedy =
                switch (kind) {
                    case "AdminNetworkPolicy", "AdminNetworkPolicyList" -> replacedBy("Admin");
                    case "BaselineAdminNetworkPolicy", "BaselineAdminNetworkPolicyList" ->
                            replacedBy("Baseline");
                    default -> "expected NetworkPolicy or ClusterNetworkPolicy";
                };
        return new PolicyException(
                "%skind is \"%s\": %s"
                        .formatted(at.position(), PolicyField.truncate(kind), remedy));
    }

    private static String replacedBy(String tier) {
        return "not supported; write its successor, a ClusterNetworkPolicy with tier: " + tier;
    }

    private void requireNewName(PolicyField object, String namespace, String name) {
        if (!names.containsKey(namespace)) {
            in.budget().retain(NAME_SET_BYTES);
            names.put(namespace, HashSet.newHashSet(1));
        }
        if (!names.get(namespace).add(name)) {
            String fullName = namespace.isEmpty() ? name : namespace + "/" + name;
            throw new PolicyException(
                    object.position() + PolicyField.truncate(fullName) + " is defined twice");
        }
    }
}
