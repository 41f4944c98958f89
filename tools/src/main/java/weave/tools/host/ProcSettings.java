package weave.tools.host;

import java.io.BufferedReader;
import java.io.FileOutputStream;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import weave.tools.support.FileTrouble;

/** Kernel settings below {@code /proc/sys}, which belong to the process's network namespace. */
public final class ProcSettings {
    private static final Logger LOG = System.getLogger("weaved.host");
    private static final String ROOT = "/proc/sys/";

    private ProcSettings() {}

    /** False also if the setting does not exist. */
    public static boolean has(String name, String value) {
        try (BufferedReader setting = Files.newBufferedReader(Path.of(ROOT + name))) {
            return value.equals(setting.readLine());
        } catch (IOException absent) {
            return false;
        }
    }

    /** Sets one where it exists and may be written; in a container it often may not. */
    public static void set(String name, String value) {
        String file = ROOT + name;
        try (FileOutputStream setting = new FileOutputStream(file)) {
            setting.write(value.getBytes(StandardCharsets.US_ASCII));
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "cannot set {0}: {1}", file, FileTrouble.reason(e));
        }
    }
}
