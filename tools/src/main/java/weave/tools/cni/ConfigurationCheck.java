package weave.tools.cni;

import static weave.tools.cni.GeneratedConfiguration.PORTMAP;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;
import weave.tools.support.FileTrouble;
import weave.tools.support.http.Json;
import weave.tools.support.http.RefusalException;

/** Reads the CNI configuration that a runtime would use, and reports what will not work. */
record ConfigurationCheck(CniFiles files) {
    /** The meta-plugin that sorts first by design, and delegates to the next configuration. */
    private static final Set<String> MULTUS = Set.of("multus", "multus-shim");

    List<Finding> findings() {
        Path file = files.configuration().getParent();
        try {
            for (Path candidate : files.configurations()) {
                file = candidate;
                List<JsonNode> plugins = plugins(file);
                if (plugins.stream().anyMatch(plugin -> type(plugin).equals("weave-net"))) {
                    return chainFindings(file, plugins);
                }
                if (plugins.stream().noneMatch(plugin -> MULTUS.contains(type(plugin)))) {
                    return List.of(unusable(file, "it has no plugin weave-net"));
                }
            }
            return List.of(missing());
        } catch (IOException unreadable) {
            return List.of(unusable(file, FileTrouble.reason(unreadable)));
        } catch (RefusalException | CniException invalid) {
            return List.of(unusable(file, invalid.getMessage()));
        }
    }

    private static List<JsonNode> plugins(Path file) throws IOException {
        JsonNode json = Json.read(CniFiles.read(file));
        return json.has("plugins") ? ConfigValues.list(json, "plugins") : List.of(json);
    }

    private static String type(JsonNode plugin) {
        return plugin.path("type").asText("");
    }

    private Finding missing() {
        return Finding.fail(
                Reasons.CNI_CONFIGURATION_MISSING,
                files.configuration().toString(),
                files.configuration() + " was removed, so new CNI containers do not use weaved",
                "restart the daemon to restore it");
    }

    private Finding unusable(Path file, String reason) {
        if (!files.hasConfiguration()) {
            return missing();
        }
        if (file.equals(files.configuration()) || file.equals(files.configuration().getParent())) {
            return Finding.fail(
                    Reasons.CNI_CONFIGURATION_INVALID,
                    file.toString(),
                    "runtimes cannot use " + file + ": " + reason,
                    "correct it, or delete it and restart the daemon");
        }
        return Finding.warn(
                Reasons.CNI_CONFIGURATION_SHADOWED,
                file.toString(),
                "runtimes use "
                        + file
                        + " instead of weaved's configuration, because it sorts first",
                "move it out of the folder, then recreate the containers that were started with"
                        + " it");
    }

    private List<Finding> chainFindings(Path file, List<JsonNode> plugins) {
        Set<String> needed = new LinkedHashSet<>();
        for (JsonNode plugin : plugins) {
            needed.add(type(plugin));
            needed.add(type(plugin.path("ipam")));
        }
        needed.removeIf(name -> name.isBlank() || files.find(name).isPresent());
        // Our own plugins have a finding that says why they are missing.
        needed.removeAll(CniFiles.PROGRAMS);
        List<Finding> findings = new ArrayList<>();
        needed.forEach(name -> findings.add(missingPlugin(file, name)));
        hostPorts(file, plugins).ifPresent(findings::add);
        return findings;
    }

    /** Only a warning, because the runtime may search further folders. */
    private Finding missingPlugin(Path file, String name) {
        return Finding.warn(
                Reasons.CNI_PLUGIN_MISSING,
                name,
                "%s needs the plugin %s, which is not in %s; without it no container starts"
                        .formatted(file, name, files.programFolders()),
                "install the plugin there, or remove it from the configuration");
    }

    private Optional<Finding> hostPorts(Path file, List<JsonNode> plugins) {
        if (plugins.stream().anyMatch(one -> one.at("/capabilities/portMappings").asBoolean())) {
            return Optional.empty();
        }
        return Optional.of(
                Finding.warn(
                        Reasons.HOST_PORTS_UNAVAILABLE,
                        PORTMAP,
                        "host ports do not work, because " + file + " does not chain portmap",
                        portmapRemedy() + ", then recreate the containers that have host ports"));
    }

    private String portmapRemedy() {
        if (files.find(PORTMAP).isPresent()) {
            return "add portmap to it, with the capability portMappings";
        }
        return files.findUnresolvedLink(PORTMAP)
                .map(link ->
                        "replace the link "
                                + link
                                + ", whose target weaved cannot see, with a copy")
                .orElse("install the standard CNI plugin portmap in " + files.programFolders());
    }
}
