package weave.tools.released;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.ConditionalExpressionTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreePathScanner;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.lang.model.element.Modifier;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** A source file of the product, which tells the strings that it passes to certain methods. */
record JavaSource(Path file, String text) {
    private static final JavaCompiler COMPILER = ToolProvider.getSystemJavaCompiler();

    /** The files that declare constants, which many others refer to. */
    private static final Map<JavaSource, CompilationUnitTree> OWNERS = new ConcurrentHashMap<>();

    /** The sources of all modules. */
    static final List<JavaSource> ALL = readAll();

    /**
     * Calls whose first argument is a name.
     *
     * @param callee matches what precedes the parenthesis, such as {@code new Finding}
     * @param copy matches an argument that only passes on the name of another such call
     */
    record Calls(Predicate<String> callee, Predicate<String> copy) {}

    private record Call(TreePath path, String callee, List<? extends ExpressionTree> arguments) {}

    private static List<JavaSource> readAll() {
        List<JavaSource> all = new ArrayList<>();
        try (Stream<Path> modules = Files.list(Path.of(".."))) {
            for (Path folder : modules.map(module -> module.resolve("src/main/java")).toList()) {
                for (Path file : filesIn(folder)) {
                    all.add(new JavaSource(file, Files.readString(file)));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return List.copyOf(all);
    }

    /** The files in and below a folder, which need not exist. */
    static List<Path> filesIn(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }

    /**
     * The names in these calls. Follows constants, local variables and the parameters of private
     * methods, and fails on any other argument, so that no name is overlooked.
     */
    List<String> namesIn(Calls calls) {
        Search search = new Search(this, parse(), calls);
        return search.calls(calls.callee())
                .flatMap(call -> search.values(call.path(), call.arguments().getFirst()))
                .toList();
    }

    private String className() {
        return file.getFileName().toString().replace(".java", "");
    }

    private CompilationUnitTree parse() {
        try (StandardJavaFileManager files =
                COMPILER.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            var sources = files.getJavaFileObjects(file);
            var task = COMPILER.getTask(null, files, null, List.of("-proc:none"), null, sources);
            return ((JavacTask) task).parse().iterator().next();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static final class Search extends TreePathScanner<Void, Void> {
        private final JavaSource source;
        private final Calls wanted;
        private final List<Call> calls = new ArrayList<>();
        private final List<TreePath> variables = new ArrayList<>();

        Search(JavaSource source, CompilationUnitTree tree, Calls wanted) {
            this.source = source;
            this.wanted = wanted;
            scan(tree, null);
        }

        @Override
        public Void visitMethodInvocation(MethodInvocationTree call, Void unused) {
            String callee = call.getMethodSelect().toString();
            calls.add(new Call(getCurrentPath(), callee, call.getArguments()));
            return super.visitMethodInvocation(call, null);
        }

        @Override
        public Void visitNewClass(NewClassTree call, Void unused) {
            String callee = "new " + call.getIdentifier();
            calls.add(new Call(getCurrentPath(), callee, call.getArguments()));
            return super.visitNewClass(call, null);
        }

        @Override
        public Void visitVariable(VariableTree variable, Void unused) {
            variables.add(getCurrentPath());
            return super.visitVariable(variable, null);
        }

        Stream<Call> calls(Predicate<String> callee) {
            return calls.stream()
                    .filter(call -> callee.test(call.callee()) && !call.arguments().isEmpty());
        }

        Stream<String> values(TreePath at, ExpressionTree expression) {
            if (wanted.copy().test(expression.toString())) {
                return Stream.empty();
            }
            return switch (expression) {
                case LiteralTree literal -> Stream.of(literal.getValue().toString());
                case ConditionalExpressionTree choice ->
                        Stream.concat(
                                values(at, choice.getTrueExpression()),
                                values(at, choice.getFalseExpression()));
                case IdentifierTree name -> valuesOf(declaration(at, name.toString()));
                case MemberSelectTree constant -> valuesOf(constant);
                default -> throw unknown(expression);
            };
        }

        private TreePath declaration(TreePath at, String name) {
            for (Tree scope : at) {
                for (TreePath variable : variables) {
                    if (variable.getParentPath().getLeaf() == scope && isNamed(variable, name)) {
                        return variable;
                    }
                }
            }
            throw unknown(name);
        }

        private static boolean isNamed(TreePath variable, CharSequence name) {
            return ((VariableTree) variable.getLeaf()).getName().contentEquals(name);
        }

        private Stream<String> valuesOf(MemberSelectTree constant) {
            for (JavaSource owner : ALL) {
                if (owner.className().equals(constant.getExpression().toString())) {
                    CompilationUnitTree tree = OWNERS.computeIfAbsent(owner, JavaSource::parse);
                    Search other = new Search(owner, tree, wanted);
                    for (TreePath field : other.variables) {
                        if (field.getParentPath().getLeaf() instanceof ClassTree
                                && isNamed(field, constant.getIdentifier())) {
                            return other.valuesOf(field);
                        }
                    }
                }
            }
            throw unknown(constant);
        }

        private Stream<String> valuesOf(TreePath declaration) {
            VariableTree variable = (VariableTree) declaration.getLeaf();
            if (variable.getInitializer() != null) {
                return values(declaration, variable.getInitializer());
            }
            if (declaration.getParentPath().getLeaf() instanceof MethodTree method) {
                String name = method.getName().toString();
                if (wanted.callee().test(source.className() + "." + name)) {
                    // Its callers are searched anyway.
                    return Stream.empty();
                }
                if (method.getModifiers().getFlags().contains(Modifier.PRIVATE)) {
                    int index = method.getParameters().indexOf(variable);
                    List<Call> callers =
                            calls(name::equals)
                                    .filter(call ->
                                            call.arguments().size()
                                                    == method.getParameters().size())
                                    .toList();
                    if (!callers.isEmpty()) {
                        return callers.stream()
                                .flatMap(call -> values(call.path(), call.arguments().get(index)));
                    }
                }
            }
            throw unknown(variable);
        }

        private AssertionError unknown(Object expression) {
            return new AssertionError(
                    "%s: cannot tell which name '%s' is: pass a literal or a constant"
                            .formatted(source.file(), expression));
        }
    }
}
