package weave.tools.released;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;

import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Lists the API of the packages that a module exports without a {@code to} clause. */
final class ExportedSignatures {
    /** The modifiers that callers depend on. */
    private static final int MODIFIERS = Modifier.PROTECTED | Modifier.STATIC | Modifier.ABSTRACT;

    private ExportedSignatures() {}

    static List<String> of(ModuleClasses module) throws IOException, ClassNotFoundException {
        Set<String> exported =
                module.descriptor().exports().stream()
                        .filter(export -> !export.isQualified())
                        .map(ModuleDescriptor.Exports::source)
                        .collect(toSet());
        List<String> lines = new ArrayList<>();
        for (Path file : module.files()) {
            String name = module.className(file);
            if (exported.contains(name.substring(0, name.lastIndexOf('.')))) {
                Class<?> type = Class.forName(name, false, ModuleClasses.class.getClassLoader());
                if (isAccessible(type)) {
                    signatures(type).forEach(line -> lines.add(name + ": " + shorten(line, type)));
                }
            }
        }
        return lines;
    }

    private static boolean isAccessible(Class<?> type) {
        return type == null
                || isAccessible(type.getModifiers()) && isAccessible(type.getEnclosingClass());
    }

    private static boolean isAccessible(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }

    private static List<String> signatures(Class<?> type) {
        List<String> lines = new ArrayList<>();
        lines.add(type.toGenericString().replace(" " + type.getName(), ""));
        Stream.concat(
                        Stream.ofNullable(type.getGenericSuperclass()),
                        Stream.of(type.getGenericInterfaces()))
                .filter(parent -> parent != Object.class)
                .forEach(parent -> lines.add("extends " + parent.getTypeName()));
        Stream.<Member[]>of(
                        type.getDeclaredFields(),
                        type.getDeclaredConstructors(),
                        type.getDeclaredMethods())
                .flatMap(Stream::of)
                .filter(member -> isAccessible(member.getModifiers()) && !member.isSynthetic())
                .forEach(member -> lines.add(signature(member)));
        return lines;
    }

    private static String signature(Member member) {
        String modifiers = Modifier.toString(member.getModifiers() & MODIFIERS);
        String declaration =
                switch (member) {
                    case Field field ->
                            field.getName() + " " + field.getGenericType().getTypeName();
                    case Constructor<?> constructor -> "new" + parameters(constructor);
                    case Method method ->
                            method.getName()
                                    + parameters(method)
                                    + " "
                                    + method.getGenericReturnType().getTypeName();
                    default -> throw new AssertionError(member);
                };
        return (declaration + " " + modifiers).strip();
    }

    private static String parameters(Executable executable) {
        String thrown = names(executable.getGenericExceptionTypes());
        return "("
                + names(executable.getGenericParameterTypes())
                + (executable.isVarArgs() ? "..." : "")
                + ")"
                + (thrown.isEmpty() ? "" : " throws " + thrown);
    }

    private static String names(Type[] types) {
        return Stream.of(types).map(Type::getTypeName).collect(joining(", "));
    }

    /** Leaves out the names of the JDK's packages and of the class's own. */
    private static String shorten(String line, Class<?> type) {
        return line.replaceAll("\\bjava(\\.[a-z]+)+\\.", "")
                .replace(type.getPackageName() + ".", "");
    }
}
