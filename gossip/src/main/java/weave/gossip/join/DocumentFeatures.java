package weave.gossip.join;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import weave.gossip.membership.Applicant;
import weave.gossip.membership.FieldWriter;
import weave.gossip.membership.Membership;
import weave.gossip.membership.MembershipException;
import weave.gossip.membership.SignedDocument;
import weave.gossip.wire.Features;

/** The handshake features of the versions that follow {@link SignedDocument}s. */
public final class DocumentFeatures {
    /** Holds the digest of a member's documents in Base64, and nothing on any other host. */
    public static final String FEATURE = "WeavedDocuments";

    private static final String DEPARTURE = "WeavedDeparture";

    private DocumentFeatures() {}

    /** The value of {@link #FEATURE} for a member. */
    public static String valueOf(Membership own) {
        return Base64Feature.of(new FieldWriter().bytes(own.documents().digest().bytes()));
    }

    /** The features that accompany a {@link JoinRequest}. */
    static Map<String, String> ofApplicant(Optional<SignedDocument> departure) {
        Map<String, String> features = new LinkedHashMap<>(Map.of(FEATURE, ""));
        departure.ifPresent(it ->
                features.put(DEPARTURE, Base64Feature.of(new FieldWriter().bytes(it.encode()))));
        return features;
    }

    /** The host that has sent a request with these features. */
    public static Applicant applicant(JoinRequest request, Features features) {
        return new Applicant(
                request.key(),
                request.name(),
                features.nickName(),
                features.others().containsKey(FEATURE),
                Optional.ofNullable(features.others().get(DEPARTURE))
                        .flatMap(DocumentFeatures::parse));
    }

    private static Optional<SignedDocument> parse(String value) {
        try {
            return Optional.of(SignedDocument.read(Base64Feature.reader(value)));
        } catch (MembershipException _) {
            return Optional.empty();
        }
    }
}
