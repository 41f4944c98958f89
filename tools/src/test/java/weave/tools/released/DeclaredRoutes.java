package weave.tools.released;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.ConstantInstruction;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Finds candidates for HTTP routes in the compiled code: a method's name followed by a path. */
public final class DeclaredRoutes {
    private static final Set<String> METHODS = Set.of("GET", "POST", "PUT", "PATCH", "DELETE");

    private DeclaredRoutes() {}

    /** Returns lines such as {@code GET /ip/{id}}, from the classes that add routes. */
    public static Set<String> candidates() throws IOException {
        Set<String> routes = new TreeSet<>();
        for (Path file : ModuleClasses.of("tools").files()) {
            ClassModel type = ClassFile.of().parse(file);
            if (addsRoutes(type)) {
                for (MethodModel method : type.methods()) {
                    method.code().ifPresent(code -> collect(code, routes));
                }
            }
        }
        return routes;
    }

    private static boolean addsRoutes(ClassModel type) {
        return type.methods().stream()
                .anyMatch(method -> method.methodType().stringValue().contains("/Routes;"));
    }

    private static void collect(CodeModel code, Set<String> routes) {
        List<String> constants =
                code.elementStream()
                        .filter(ConstantInstruction.class::isInstance)
                        .map(load -> String.valueOf(((ConstantInstruction) load).constantValue()))
                        .toList();
        for (int i = 1; i < constants.size(); i++) {
            if (METHODS.contains(constants.get(i - 1)) && constants.get(i).startsWith("/")) {
                routes.add(constants.get(i - 1) + " " + constants.get(i));
            }
        }
    }
}
