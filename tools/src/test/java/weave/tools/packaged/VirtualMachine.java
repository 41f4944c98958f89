package weave.tools.packaged;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;

/** The VM {@code vm1}, without a NIC, and its shell: see {@code src/test/package/vm-image}. */
final class VirtualMachine implements Shell {
    private static final String KERNEL_OPTIONS =
            "console=ttyS0 quiet mitigations=off cryptomgr.notests no_timer_check";

    /** All that plain QEMU needs besides a NIC. */
    static final String QEMU_OPTIONS =
            "-accel tcg -m 256 -nodefaults -display none -daemonize -pidfile /run/vm1.pid"
                    + " -kernel /srv/vm/vmlinux -initrd /srv/vm/initramfs"
                    + " -serial file:/srv/vm/console -serial pipe:/srv/vm/shell"
                    + " -append '%s'".formatted(KERNEL_OPTIONS);

    /** The same for libvirt. */
    static final String DOMAIN =
            """
            <domain type='qemu'>
              <name>vm1</name>
              <memory unit='MiB'>256</memory>
              <os>
                <type arch='x86_64' machine='pc'>hvm</type>
                <kernel>/srv/vm/vmlinux</kernel>
                <initrd>/srv/vm/initramfs</initrd>
                <cmdline>%s</cmdline>
              </os>
              <devices>
                <serial type='file'><source path='/srv/vm/console'/></serial>
                <serial type='pipe'><source path='/srv/vm/shell'/></serial>
              </devices>
            </domain>
            """
                    .formatted(KERNEL_OPTIONS);

    private static final String STATUS = "@@status ";
    private static final String READ = "timeout 240 sed '/" + STATUS + "/q' /srv/vm/shell.out";

    private Machine host;
    private boolean hasBooted;

    static void buildImage(Path folder) throws IOException, InterruptedException {
        Process build =
                new ProcessBuilder("src/test/package/vm-image", folder.toString())
                        .redirectErrorStream(true)
                        .start();
        String output = build.inputReader().readAllAsString();
        assertEquals(0, build.waitFor(), output);
    }

    static void copyImage(Path folder, Machine host) throws IOException, InterruptedException {
        host.run("mkdir /srv/vm; mkfifo -m 666 /srv/vm/shell.in /srv/vm/shell.out");
        for (String file : List.of("vmlinux", "initramfs")) {
            host.copy(folder.resolve(file), "/srv/vm/" + file);
        }
    }

    /** The next command waits until the VM has booted on this host. */
    void startsOn(Machine machine) {
        host = machine;
        hasBooted = false;
    }

    void hasMovedTo(Machine machine) {
        host = machine;
    }

    @Override
    public String run(String commands) {
        if (!hasBooted) {
            host.run(READ + " || { cat /srv/vm/console; exit 1; }");
            hasBooted = true;
        }
        String line = Base64.getEncoder().encodeToString(commands.getBytes(UTF_8));
        String output = host.run("echo " + line + " 1<>/srv/vm/shell.in; " + READ);
        assertTrue(output.endsWith(STATUS + "0\n"), () -> "vm1: " + commands + "\n" + output);
        return output.substring(0, output.lastIndexOf(STATUS));
    }
}
