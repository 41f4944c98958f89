package weave.tools.kubernetes.api;

import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import weave.tools.kubernetes.api.ObjectWatch.Item;
import weave.tools.kubernetes.api.ObjectWatch.Kind;

/**
 * Lists all objects of one kind for a watch, with the resource versions that client-go's reflector
 * uses. They let the server respond from its cache instead of etcd:
 *
 * <pre>
 *   first list                    resourceVersion=0     any version
 *   later lists                   the last one seen     never older than the known objects
 *   that one is too old or new    none                  a consistent read
 * </pre>
 */
final class ObjectLister<T> {
    private static final String ANY_VERSION = "0";
    private static final String LATEST_VERSION = "";

    private final Kind<T> kind;

    /** Whether the server paged the first list, which means that it has no cache for the kind. */
    private boolean isUncached;

    /**
     * The pages so far of a list that status 429 has interrupted; {@code null} if there is none.
     */
    private Listing<T> unfinished;

    /**
     * The objects of a list's pages.
     *
     * @param continueToken requests the next page; empty if the list is complete
     */
    record Listing<T>(List<Item<T>> items, String version, String continueToken) {}

    ObjectLister(Kind<T> kind) {
        this.kind = kind;
    }

    /**
     * Returns a complete list.
     *
     * @param lastVersion the newest version that the caller has seen; empty if there is none
     */
    Listing<T> list(ApiSession session, String lastVersion) throws IOException {
        try {
            return listAt(session, lastVersion.isEmpty() ? ANY_VERSION : lastVersion);
        } catch (ApiException refused) {
            if (!refused.isVersionUnavailable()) {
                throw refused;
            }
            return listAt(session, LATEST_VERSION);
        }
    }

    private Listing<T> listAt(ApiSession session, String version) throws IOException {
        Listing<T> listing = unfinished;
        unfinished = null;
        if (listing == null) {
            // With a limit, a specific version would be read from etcd.
            boolean isPaged =
                    isUncached || version.equals(ANY_VERSION) || version.equals(LATEST_VERSION);
            listing = page(session, at(version), isPaged ? limit() : "", new ArrayList<>());
            isUncached |= version.equals(ANY_VERSION) && !listing.continueToken().isEmpty();
        }
        try {
            while (!listing.continueToken().isEmpty()) {
                String token = URLEncoder.encode(listing.continueToken(), StandardCharsets.UTF_8);
                listing = page(session, limit(), "continue=" + token, listing.items());
            }
            return listing;
        } catch (ApiException refused) {
            if (refused.status() == ApiException.TOO_MANY_REQUESTS) {
                unfinished = listing;
            }
            if (refused.status() != ApiException.GONE) {
                throw refused;
            }
            // The token has expired; a single response cannot.
            listing.items().clear();
            return page(session, at(version), "", listing.items());
        }
    }

    private static String at(String version) {
        return version.equals(LATEST_VERSION) ? "" : "resourceVersion=" + version;
    }

    private String limit() {
        return kind.pageSize() == 0 ? "" : "limit=" + kind.pageSize();
    }

    /** Requests a page with two parameters, each of which may be empty, and appends its objects. */
    private Listing<T> page(ApiSession session, String first, String second, List<Item<T>> items)
            throws IOException {
        String parameters = first + (first.isEmpty() || second.isEmpty() ? "" : "&") + second;
        Listing<T> listing =
                session.get(kind.path() + "?" + kind.query() + parameters, in -> read(in, items));
        if (listing.version().isEmpty()) {
            throw new IOException(
                    "the API server's list of " + kind.plural() + " has no resourceVersion");
        }
        return listing;
    }

    private Listing<T> read(JsonParser in, List<Item<T>> items) throws IOException {
        Map<String, String> metadata = new HashMap<>();
        in.nextToken();
        JsonFields.forEachField(
                in,
                field -> {
                    if (field.equals("metadata")) {
                        metadata.putAll(JsonFields.texts(in, "resourceVersion", "continue"));
                    } else if (field.equals("items")) {
                        JsonFields.forEachElement(in, () -> add(items, in));
                    }
                });
        return new Listing<>(
                items,
                metadata.getOrDefault("resourceVersion", ""),
                metadata.getOrDefault("continue", ""));
    }

    private void add(List<Item<T>> items, JsonParser in) throws IOException {
        Item<T> item = kind.parser().read(in);
        if (!item.name().isEmpty() && item.object().isPresent()) {
            kind.checkCount(items.size() + 1);
            items.add(item);
        }
    }

    /**
     * Whether the server's storage is older than a version, as after an etcd restore. The server
     * accepts a watch from such a version, and sends nothing until it has caught up.
     */
    boolean isServerBehind(ApiSession session, String version) throws IOException {
        // With a selector, the server may scan many objects to fill the page. A name needs no scan,
        // and a permission may be limited to it.
        String selector = kind.query().startsWith(Kind.BY_NAME) ? kind.query() : "";
        String path = kind.path() + "?" + selector + "limit=1";
        String current = session.get(path, in -> read(in, new ArrayList<>())).version();
        try {
            return Long.parseLong(current) < Long.parseLong(version);
        } catch (NumberFormatException _) {
            // This server's versions have no order.
            return false;
        }
    }
}
