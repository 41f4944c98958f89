package weave.tools.policy.source;

import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import weave.core.peer.PeerName;
import weave.gossip.ipam.Cidr;
import weave.tools.support.AtomicFile;
import weave.tools.workload.registry.Workload;
import weave.tools.workload.registry.Workload.Interface;
import weave.tools.workload.registry.Workload.Source;

/**
 * The other hosts' workloads in a file, for the next daemon of the same boot. They are not in the
 * state file, which every allocation rewrites and forces to the disk. The modification time is when
 * the daemon last ran. Thread-safe; blocks.
 */
public final class SavedWorkloads {
    /** After {@code --db-prefix}. */
    static final String FILE = "workloads";

    /** By then many addresses may have new holders. */
    static final Duration AGE_MAX = Duration.ofMinutes(10);

    private static final Logger LOG = System.getLogger("weaved.policy");
    private static final int FORMAT = 1;
    private static final FileAttribute<?> PRIVATE =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

    /** In place of a time: the workload was current for as long as the daemon ran. */
    private static final long CURRENT = 0;

    private final Path file;
    private final String boot;
    private final InstantSource clock;
    private long writtenVersion = -1;
    private boolean hasFailed;

    /**
     * @param age the time since it was last known to exist
     * @param hasVanished whether it left the directory while a daemon was watching
     */
    record Entry(Workload workload, Duration age, boolean hasVanished) {}

    SavedWorkloads(Path file, String boot, InstantSource clock) {
        this.file = file;
        this.boot = boot;
        this.clock = clock;
    }

    public static SavedWorkloads at(String databasePrefix) {
        return new SavedWorkloads(Path.of(databasePrefix + FILE), bootId(), InstantSource.system());
    }

    private static String bootId() {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/random/boot_id"));
        } catch (IOException hidden) {
            // The file is only read if the previous daemon's ports still exist.
            return "";
        }
    }

    /** Empty if the file is missing, damaged or of another boot. Omits entries that are too old. */
    public synchronized List<Entry> read() {
        try {
            long lastRun = Files.getLastModifiedTime(file).toMillis();
            byte[] bytes;
            try (var inflater = new InflaterInputStream(Files.newInputStream(file))) {
                // Reading to the end verifies the checksum.
                bytes = inflater.readAllBytes();
            }
            return decode(new DataInputStream(new ByteArrayInputStream(bytes)), lastRun);
        } catch (NoSuchFileException none) {
            return List.of();
        } catch (IOException | IllegalArgumentException damaged) {
            LOG.log(Level.WARNING, "ignoring " + file + ": " + damaged.getMessage());
            return List.of();
        }
    }

    private List<Entry> decode(DataInputStream in, long lastRun) throws IOException {
        List<Entry> entries = new ArrayList<>();
        if (in.readInt() != FORMAT || !in.readUTF().equals(boot)) {
            return entries;
        }
        for (int left = in.readInt(); left > 0; left--) {
            long time = in.readLong();
            Duration age = Duration.ofMillis(clock.millis() - (time == CURRENT ? lastRun : time));
            boolean hasVanished = in.readBoolean();
            Workload workload = readWorkload(in);
            if (age.abs().compareTo(AGE_MAX) <= 0) {
                entries.add(new Entry(workload, age.abs(), hasVanished));
            }
        }
        return entries;
    }

    private static Workload readWorkload(DataInputStream in) throws IOException {
        PeerName host = new PeerName(in.readLong());
        String id = readText(in);
        String namespace = readText(in);
        String name = readText(in);
        Map<String, String> labels = new HashMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            labels.put(readText(in), readText(in));
        }
        List<Interface> interfaces = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            long mac = in.readLong();
            List<Cidr> addresses = new ArrayList<>();
            for (int more = in.readInt(); more > 0; more--) {
                addresses.add(Cidr.parse(readText(in)));
            }
            interfaces.add(new Interface(Source.GOSSIP, 0, mac, addresses));
        }
        return new Workload(
                id, Optional.of(host), namespace, name, labels, interfaces, Optional.empty());
    }

    private static String readText(DataInputStream in) throws IOException {
        return new String(in.readNBytes(in.readInt()), StandardCharsets.UTF_8);
    }

    /**
     * Replaces the file, or only renews its time if it has this version or a later one. If that
     * fails, the outdated file is removed.
     */
    synchronized void write(long version, List<Entry> entries) {
        try {
            if (version > writtenVersion) {
                AtomicFile.replace(
                        file,
                        next -> Files.write(Files.createFile(next, PRIVATE), encode(entries)));
                writtenVersion = version;
            }
            Files.setLastModifiedTime(file, FileTime.from(clock.instant()));
            hasFailed = false;
        } catch (IOException refused) {
            writtenVersion = -1;
            if (!hasFailed) {
                LOG.log(Level.WARNING, "cannot save the other hosts' workloads: " + refused);
            }
            hasFailed = true;
            discard();
        }
    }

    private void discard() {
        try {
            Files.deleteIfExists(file);
        } catch (IOException refused) {
            LOG.log(Level.DEBUG, "cannot remove the outdated workloads: " + refused);
        }
    }

    private byte[] encode(List<Entry> entries) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (var out =
                new DataOutputStream(new BufferedOutputStream(new DeflaterOutputStream(bytes)))) {
            out.writeInt(FORMAT);
            out.writeUTF(boot);
            out.writeInt(entries.size());
            for (Entry one : entries) {
                out.writeLong(one.age.isZero() ? CURRENT : clock.millis() - one.age.toMillis());
                out.writeBoolean(one.hasVanished);
                writeWorkload(out, one.workload);
            }
        }
        return bytes.toByteArray();
    }

    private static void writeWorkload(DataOutputStream out, Workload workload) throws IOException {
        out.writeLong(workload.host().orElseThrow().value());
        writeText(out, workload.id());
        writeText(out, workload.namespace());
        writeText(out, workload.name());
        out.writeInt(workload.labels().size());
        for (Map.Entry<String, String> label : workload.labels().entrySet()) {
            writeText(out, label.getKey());
            writeText(out, label.getValue());
        }
        out.writeInt(workload.interfaces().size());
        for (Interface one : workload.interfaces()) {
            out.writeLong(one.mac());
            out.writeInt(one.addresses().size());
            for (Cidr address : one.addresses()) {
                writeText(out, address.toString());
            }
        }
    }

    private static void writeText(DataOutputStream out, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        out.writeInt(bytes.length);
        out.write(bytes);
    }
}
