package weave.gossip.join;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import weave.core.peer.PeerName;
import weave.gossip.membership.Credential;
import weave.gossip.membership.Digest;
import weave.gossip.membership.DocumentStamp;
import weave.gossip.membership.FieldReader;
import weave.gossip.membership.FieldWriter;
import weave.gossip.membership.Head;
import weave.gossip.membership.LogRecord;
import weave.gossip.membership.MembershipException;
import weave.gossip.membership.Refusal;
import weave.gossip.membership.SignedDocument;

/** The payload of a {@link MembershipMessage}: a type byte, then its fields. */
final class MembershipCodec {
    private static final int PROOF = 1;
    private static final int SUMMARY = 2;
    private static final int RECORDS = 3;
    private static final int REFUSED = 4;
    private static final int WELCOME = 5;
    private static final int CHECKSUM = 6;
    private static final int OFFER = 7;
    private static final int WANT = 8;
    private static final int DELIVERY = 9;

    private interface Parser<T> {
        T read(FieldReader in) throws MembershipException;
    }

    private MembershipCodec() {}

    static byte[] encode(MembershipMessage message) {
        FieldWriter out = new FieldWriter();
        switch (message) {
            case MembershipMessage.Proof it -> it.proof().write(out.u8(PROOF));
            case MembershipMessage.Summary it -> {
                out.u8(SUMMARY).u8(it.wantsReply() ? 1 : 0);
                it.heads().forEach(head -> head.write(out));
            }
            case MembershipMessage.Records it ->
                    out.u8(RECORDS).bytes(LogRecord.encodeAll(it.records()));
            case MembershipMessage.Refused it -> out.u8(REFUSED).text(it.reason().code());
            case MembershipMessage.Welcome it -> {
                out.u8(WELCOME).bytes(LogRecord.encodeAll(List.of(it.founding())));
                it.credential().write(it.proof().write(out.bytes(it.issuer().toBytes())));
                it.facts().forEach((name, value) -> out.text(name).text(value));
            }
            case MembershipMessage.Checksum it -> out.u8(CHECKSUM).bytes(it.digest().bytes());
            case MembershipMessage.Offer it -> {
                out.u8(OFFER);
                it.stamps().forEach(stamp -> stamp.write(out));
            }
            case MembershipMessage.Want it -> {
                out.u8(WANT);
                it.slots().forEach(slot -> out.bytes(slot.bytes()));
            }
            case MembershipMessage.Delivery it -> {
                out.u8(DELIVERY);
                it.documents().forEach(document -> out.bytes(document.encode()));
            }
            case MembershipMessage.Unknown it -> out.u8(it.type());
        }
        return out.toBytes();
    }

    static MembershipMessage decode(FieldReader in) throws MembershipException {
        int type = in.u8();
        return switch (type) {
            case PROOF -> new MembershipMessage.Proof(MemberProof.read(in));
            case SUMMARY -> summary(in);
            case RECORDS -> new MembershipMessage.Records(LogRecord.readAll(in));
            case REFUSED -> new MembershipMessage.Refused(Refusal.ofCode(in.text()));
            case WELCOME ->
                    new MembershipMessage.Welcome(
                            LogRecord.read(in),
                            PeerName.fromBytes(in.bytes(PeerName.LENGTH)),
                            MemberProof.read(in),
                            Credential.read(in),
                            facts(in));
            case CHECKSUM -> new MembershipMessage.Checksum(Digest.read(in));
            case OFFER -> new MembershipMessage.Offer(rest(in, DocumentStamp::read));
            case WANT -> new MembershipMessage.Want(rest(in, Digest::read));
            case DELIVERY -> new MembershipMessage.Delivery(rest(in, SignedDocument::read));
            default -> new MembershipMessage.Unknown(type);
        };
    }

    private static MembershipMessage summary(FieldReader in) throws MembershipException {
        boolean wantsReply = in.u8() != 0;
        return new MembershipMessage.Summary(rest(in, Head::read), wantsReply);
    }

    private static <T> List<T> rest(FieldReader in, Parser<T> parser) throws MembershipException {
        List<T> items = new ArrayList<>();
        while (in.hasMore()) {
            items.add(parser.read(in));
        }
        return items;
    }

    private static Map<String, String> facts(FieldReader in) throws MembershipException {
        Map<String, String> facts = new TreeMap<>();
        while (in.hasMore()) {
            facts.put(in.text(), in.text());
        }
        return Collections.unmodifiableMap(facts);
    }
}
