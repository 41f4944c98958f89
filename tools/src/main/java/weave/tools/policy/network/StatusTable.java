package weave.tools.policy.network;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import weave.tools.membership.Listing;
import weave.tools.policy.network.HostPolicy.Stamp;
import weave.tools.policy.network.MemberPolicies.Row;

/** The members' part of {@code weave policy status}. */
final class StatusTable {
    private static final int DIGEST_SHOWN = 8;

    private final List<Row> rows;
    private final Stamp own;
    private final Stamp newest;
    private final Supplier<Optional<String>> ownDigest;

    /**
     * @param own the version that this host stores
     * @param ownDigest that of its policies; empty if there is no usable version
     */
    StatusTable(List<Row> rows, Stamp own, Supplier<Optional<String>> ownDigest) {
        this.rows = rows;
        this.own = own;
        this.ownDigest = ownDigest;
        newest =
                rows.stream()
                        .flatMap(row -> row.policy().stream())
                        .map(HostPolicy::stored)
                        .reduce(own, (best, next) -> next.version() > best.version() ? next : best);
    }

    String text() {
        List<List<String>> cells = new ArrayList<>();
        cells.add(List.of("HOST", "STORED", "ENFORCED", "STATUS"));
        rows.forEach(row -> cells.add(cells(row)));
        return Listing.table(cells);
    }

    private List<String> cells(Row row) {
        if (row.policy().isEmpty()) {
            return List.of(row.host(), "?", "?", row.failure());
        }
        HostPolicy host = row.policy().get();
        String enforced = host.fileDigest().isEmpty() ? number(host.enforced()) : "file";
        return List.of(row.host(), number(host.stored()), enforced, status(host));
    }

    private static String number(Stamp stamp) {
        return stamp.equals(Stamp.NONE) ? "-" : Long.toString(stamp.version());
    }

    private String status(HostPolicy host) {
        List<String> parts = new ArrayList<>();
        boolean isAhead = host.enforced().version() > newest.version();
        boolean enforcesOther = host.follows() && !host.enforced().equals(newest);
        if (!host.stored().equals(newest) || (enforcesOther && !isAhead && !host.isInvalid())) {
            parts.add("lags");
        }
        if (!host.follows()) {
            parts.add(host.fileDigest().isEmpty() ? "does not enforce" : file(host.fileDigest()));
        } else if (host.isInvalid()) {
            parts.add("enforces an invalid version, attaches nothing");
        } else if (host.enforced().equals(Stamp.NONE)) {
            parts.add("no version, attaches nothing");
        } else if (isAhead) {
            parts.add("enforces a version that no member stores");
        }
        if (!host.trouble().isEmpty()) {
            parts.add(host.trouble());
        }
        return parts.isEmpty() ? "up to date" : String.join("; ", parts);
    }

    /** Without a version to compare with, the digests show whether the files differ. */
    private String file(String digest) {
        return ownDigest
                .get()
                .map(it ->
                        (it.equals(digest) ? "local file, same as" : "local file, differs from")
                                + " version "
                                + own.version())
                .orElseGet(() -> fileWithoutVersion(digest));
    }

    private String fileWithoutVersion(String digest) {
        long kinds =
                rows.stream()
                        .flatMap(row -> row.policy().stream())
                        .map(HostPolicy::fileDigest)
                        .filter(one -> !one.isEmpty())
                        .distinct()
                        .limit(2)
                        .count();
        return "local file "
                + digest.substring(0, Math.min(digest.length(), DIGEST_SHOWN))
                + (kinds > 1 ? ", differs from another host's" : "");
    }
}
