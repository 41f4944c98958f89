package weave.linux.library;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** A library that the host may have or not; loaded for as long as the process lives. */
public final class SharedLibrary {
    private static final int VERSION_LENGTH_MAX = 32;
    private static final Linker LINKER = Linker.nativeLinker();

    private final String fileName;
    private final SymbolLookup symbols;

    private SharedLibrary(String fileName, SymbolLookup symbols) {
        this.fileName = fileName;
        this.symbols = symbols;
    }

    /**
     * Finds the first of several files that is there and fit for use. If there is none, the result
     * is a library without any function.
     */
    public static SharedLibrary find(List<String> fileNames, Predicate<SharedLibrary> isFit) {
        for (String fileName : fileNames) {
            SharedLibrary library = new SharedLibrary(fileName, open(fileName));
            if (library.symbols != null && isFit.test(library)) {
                return library;
            }
        }
        return new SharedLibrary(null, null);
    }

    /**
     * The file names to try for a library that the distribution may bundle: the bundled file, then
     * the host's. The launchers set {@code weave.libraries} to a folder with a subfolder for each
     * architecture.
     *
     * @param fileNames newest first; the bundled file has the first
     */
    public static List<String> bundledFirst(String... fileNames) {
        List<String> names = new ArrayList<>(List.of(fileNames));
        String folder = System.getProperty("weave.libraries", "");
        if (!folder.isEmpty()) {
            String architecture = System.getProperty("os.arch").replace("amd64", "x86_64");
            names.addFirst(folder + "/" + architecture + "/" + fileNames[0]);
        }
        return names;
    }

    /** The name of the file; {@code null} if there is none. */
    public String fileName() {
        return fileName;
    }

    /**
     * Links a function.
     *
     * @return {@code null} if the library or the function is missing
     */
    @SuppressWarnings("restricted")
    public MethodHandle link(String name, FunctionDescriptor signature, Linker.Option... options) {
        return symbols == null
                ? null
                : symbols.find(name)
                        .map(function -> LINKER.downcallHandle(function, signature, options))
                        .orElse(null);
    }

    /** The text at the address that a function has returned which tells a version. */
    @SuppressWarnings("restricted")
    public static String version(MemorySegment text) {
        return text.reinterpret(VERSION_LENGTH_MAX).getString(0);
    }

    /** Handles an exception that {@code invokeExact} declares, but no C function can throw. */
    public static AssertionError unreachable(Throwable thrown) {
        return new AssertionError(thrown);
    }

    @SuppressWarnings("restricted")
    private static SymbolLookup open(String fileName) {
        try {
            return SymbolLookup.libraryLookup(fileName, Arena.global());
        } catch (IllegalArgumentException notThere) {
            return null;
        }
    }
}
