package weave.gossip.join;

import java.util.Base64;
import weave.gossip.membership.FieldReader;
import weave.gossip.membership.FieldWriter;
import weave.gossip.membership.MembershipException;

/** Binary fields as the value of a feature. */
final class Base64Feature {
    private Base64Feature() {}

    static String of(FieldWriter fields) {
        return Base64.getEncoder().encodeToString(fields.toBytes());
    }

    static FieldReader reader(String value) throws MembershipException {
        try {
            return new FieldReader(Base64.getDecoder().decode(value));
        } catch (IllegalArgumentException _) {
            throw new MembershipException("the feature is not Base64");
        }
    }
}
