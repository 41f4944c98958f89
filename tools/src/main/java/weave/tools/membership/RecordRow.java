package weave.tools.membership;

import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import weave.gossip.membership.LogRecord;
import weave.gossip.membership.MemberKey;
import weave.gossip.membership.Membership;
import weave.gossip.membership.Roster;
import weave.gossip.membership.Statement;

/**
 * A line of {@code weave members --records}.
 *
 * @param time by the clock of its signer
 * @param valid false if it is void
 */
@JsonNaming(PropertyNamingStrategies.UpperCamelCaseStrategy.class)
record RecordRow(String id, Instant time, String signedBy, String statement, boolean valid) {
    static List<RecordRow> of(Membership own) {
        Roster roster = own.roster();
        return roster.records().stream()
                .map(it ->
                        new RecordRow(
                                it.id().abbreviated(),
                                it.time(),
                                MemberNames.nickNameOf(own, own.authorOf(it)),
                                describe(own, it),
                                !roster.isVoid(it)))
                .toList();
    }

    static String table(List<RecordRow> records) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("ID", "TIME", "SIGNED BY", "RECORD"));
        for (RecordRow it : records) {
            String statement = (it.valid ? "" : "void: ") + it.statement;
            rows.add(List.of(it.id, it.time.toString(), it.signedBy, statement));
        }
        return Listing.table(rows);
    }

    private static String describe(Membership own, LogRecord record) {
        return switch (record.statement()) {
            case Statement.Certificate _ when record.equals(own.identity().founding()) ->
                    "found the network";
            case Statement.Certificate it when it.token() == 0 -> "promote " + host(own, it.key());
            case Statement.Certificate it ->
                    "admit %s%s%s with %s"
                            .formatted(
                                    host(own, it.key()),
                                    it.isAdministrator() ? " as administrator" : "",
                                    Listing.inGroups(it.grant().groups()),
                                    token(it.token()));
            case Statement.Invitation it ->
                    "issue %s%s, until %s"
                            .formatted(
                                    it.isReusable() ? "reusable " : "",
                                    token(it.token()),
                                    it.expires());
            case Statement.Withdrawal it -> "withdraw " + token(it.token());
            case Statement.Revocation it ->
                    (it.isDeparture() ? "note the departure of " : "revoke ") + host(own, it.key());
            case Statement.Demotion it -> "demote " + host(own, it.key());
            case Statement.Unknown _ -> "of a later version";
        };
    }

    private static String host(Membership own, MemberKey key) {
        return MemberNames.nickNameOf(own, key) + " (key " + key.abbreviated() + ")";
    }

    private static String token(long id) {
        return "token " + HexFormat.of().toHexDigits(id);
    }
}
