package weave.tools.released;

import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The compiled classes of one of the project's modules. */
record ModuleClasses(Path folder) {
    /**
     * @param module the module's folder, such as {@code gossip}
     */
    static ModuleClasses of(String module) {
        return new ModuleClasses(Path.of("..", module, "target", "classes"));
    }

    ModuleDescriptor descriptor() {
        return ModuleFinder.of(folder).findAll().iterator().next().descriptor();
    }

    List<Path> files() throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> file.getFileName().toString().matches("[\\w$]+\\.class"))
                    .toList();
        }
    }

    String className(Path file) {
        return folder.relativize(file).toString().replaceFirst("\\.class$", "").replace('/', '.');
    }
}
