package weave.tools.docker.autoattach;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import weave.tools.docker.DockerClient;

/**
 * Mounts the directory of the {@link WaitProgram} in a new container: at {@code /w} as in Weave
 * Net, or at the fallback mount point if the container uses {@code /w} itself.
 */
final class WaitMount {
    private static final String USUAL = WaitProgram.MOUNT_POINT;
    private static final String FALLBACK = WaitProgram.FALLBACK_MOUNT_POINT;

    /** Docker does not list an image's files, but a command or variable may reveal those in /w. */
    private static final Pattern MENTION = Pattern.compile("(?<![\\w./-])" + USUAL + "(?![\\w.-])");

    private final DockerClient docker;
    private final String directory;

    /**
     * @param source a host path or a volume name; empty for an anonymous volume or a tmpfs
     * @param target normalized
     */
    private record Mount(String source, String target, boolean isReadOnly) {
        /** Parses {@code [source:]target[:options]}. */
        static Mount ofBind(String bind) {
            String[] parts = bind.split(":", -1);
            boolean isReadOnly = parts.length > 2 && List.of(parts[2].split(",")).contains("ro");
            return parts.length == 1
                    ? new Mount("", normalize(bind), false)
                    : new Mount(parts[0], normalize(parts[1]), isReadOnly);
        }

        /** From {@code HostConfig.Mounts} of a request. */
        static Mount ofRequested(JsonNode mount) {
            return new Mount(
                    mount.path("Source").asText(""),
                    normalize(mount.path("Target").asText("")),
                    mount.path("ReadOnly").asBoolean());
        }

        /** From {@code Mounts} of an existing container. */
        static Mount ofInspected(JsonNode mount, boolean isInheritedReadOnly) {
            String volume = mount.path("Name").asText("");
            return new Mount(
                    volume.isEmpty() ? mount.path("Source").asText("") : volume,
                    normalize(mount.path("Destination").asText("")),
                    isInheritedReadOnly || !mount.path("RW").asBoolean());
        }
    }

    /**
     * The mounts that {@code --volumes-from} adds.
     *
     * @param user without the wait program's
     * @param endsWithWaitMount whether the mount that Docker would put at /w is the wait program's
     */
    private record Inherited(List<Mount> user, boolean endsWithWaitMount) {}

    /**
     * @param directory on the host
     */
    WaitMount(DockerClient docker, Path directory) {
        this.docker = docker;
        this.directory = directory.toString();
    }

    /**
     * Adds the mount to a create request.
     *
     * @param image the image's configuration
     * @param command the container's entrypoint and arguments, without the wait program
     * @return the mount point
     * @throws IllegalArgumentException if the container uses both mount points
     * @throws IOException if Docker does not respond
     */
    String addTo(ObjectNode request, JsonNode image, JsonNode command) throws IOException {
        ObjectNode host = CreateRewriter.hostConfig(request);
        // Tools that recreate a container copy its configuration, including this mount.
        array(host, "Binds").removeIf(bind -> isWaitMount(Mount.ofBind(bind.asText()), request));
        if (host.path("Mounts") instanceof ArrayNode mounts) {
            mounts.removeIf(mount -> isWaitMount(Mount.ofRequested(mount), request));
        }

        List<String> explicit = explicitTargets(host);
        Inherited inherited = inherited(host);
        List<String> used = new ArrayList<>(explicit);
        inherited.user().forEach(mount -> used.add(mount.target()));
        for (JsonNode configuration : List.of(request, image)) {
            configuration
                    .path("Volumes")
                    .properties()
                    .forEach(v -> used.add(normalize(v.getKey())));
            used.add(normalize(configuration.path("WorkingDir").asText("")));
        }
        boolean isUsualTaken =
                isUsed(USUAL, used)
                        || mentionsUsual(command, request.path("Env"), image.path("Env"));
        if (isUsualTaken && isUsed(FALLBACK, used)) {
            throw new IllegalArgumentException(
                    "the container uses both "
                            + USUAL
                            + " and "
                            + FALLBACK
                            + ", and the proxy needs one of them: choose another path");
        }
        if (isUsualTaken && inherited.endsWithWaitMount() && !explicit.contains(USUAL)) {
            overrideInherited(host, inherited.user());
        }
        String mountPoint = isUsualTaken ? FALLBACK : USUAL;
        // With z, SELinux allows containers to execute the program.
        array(host, "Binds").add(directory + ":" + mountPoint + ":ro,z");
        return mountPoint;
    }

    /** The directory differs if the container was created with another state directory. */
    private boolean isWaitMount(Mount mount, JsonNode configuration) {
        Optional<String> inUse = WaitProgram.mountPointIn(configuration.path("Entrypoint"));
        return List.of(USUAL, FALLBACK).contains(mount.target())
                && (mount.source().equals(directory)
                        || (mount.isReadOnly() && inUse.equals(Optional.of(mount.target()))));
    }

    /** The targets that take precedence over inherited mounts. */
    private static List<String> explicitTargets(JsonNode host) {
        List<String> targets = new ArrayList<>();
        host.path("Binds").forEach(bind -> targets.add(Mount.ofBind(bind.asText()).target()));
        host.path("Mounts").forEach(mount -> targets.add(Mount.ofRequested(mount).target()));
        host.path("Tmpfs").fieldNames().forEachRemaining(path -> targets.add(normalize(path)));
        host.path("Devices")
                .forEach(device -> targets.add(normalize(device.path("PathInContainer").asText())));
        return targets;
    }

    private Inherited inherited(JsonNode host) throws IOException {
        List<Mount> user = new ArrayList<>();
        boolean endsWithWaitMount = false;
        for (JsonNode from : host.path("VolumesFrom")) {
            // Docker reports a source that does not exist.
            JsonNode source =
                    docker.inspect(from.asText().split(":", 2)[0])
                            .orElse(MissingNode.getInstance());
            for (JsonNode entry : source.path("Mounts")) {
                Mount mount = Mount.ofInspected(entry, false);
                boolean isOurs = isWaitMount(mount, source.path("Config"));
                if (!isOurs) {
                    user.add(Mount.ofInspected(entry, from.asText().endsWith(":ro")));
                }
                if (mount.target().equals(USUAL)) {
                    endsWithWaitMount = isOurs;
                }
            }
        }
        return new Inherited(user, endsWithWaitMount);
    }

    /**
     * {@code --volumes-from} also copies the source's wait mount, which would hide the user's /w.
     * It cannot be excluded, only overridden: by the user's inherited mount, or else by an
     * anonymous volume, which Docker fills from the image.
     */
    private static void overrideInherited(ObjectNode host, List<Mount> inherited) {
        for (Mount mount : inherited.reversed()) {
            if (mount.target().equals(USUAL) && !mount.source().isEmpty()) {
                String options = mount.isReadOnly() ? ":ro" : "";
                array(host, "Binds").add(mount.source() + ":" + USUAL + options);
                return;
            }
        }
        array(host, "Mounts").addObject().put("Type", "volume").put("Target", USUAL);
    }

    private static ArrayNode array(ObjectNode host, String field) {
        return host.path(field) instanceof ArrayNode present ? present : host.putArray(field);
    }

    private static boolean isUsed(String mountPoint, List<String> paths) {
        return paths.stream().anyMatch(path -> (path + "/").startsWith(mountPoint + "/"));
    }

    private static boolean mentionsUsual(JsonNode... lists) {
        return Stream.of(lists)
                .flatMap(JsonNode::valueStream)
                .anyMatch(word -> MENTION.matcher(word.asText()).find());
    }

    /** {@link Path} would reject characters that the daemon's locale lacks. */
    private static String normalize(String path) {
        Deque<String> names = new ArrayDeque<>();
        for (String name : path.split("/", -1)) {
            switch (name) {
                case "", "." -> {}
                case ".." -> names.pollLast();
                default -> names.add(name);
            }
        }
        return "/" + String.join("/", names);
    }
}
