package weave.gossip.dns.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.gossip.dns.server.ClientView.UNRESTRICTED;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.dns.DefaultDnsRawRecord;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordEncoder;
import io.netty.handler.codec.dns.DnsRecordType;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import weave.gossip.dns.DnsName;
import weave.gossip.dns.Names;
import weave.gossip.dns.Nameserver;
import weave.gossip.dns.RecordType;
import weave.gossip.dns.server.Answerer.Verdict;

/** An alias of ours for a name of others, and what a server upstream says of that name. */
class AliasAnswerTest {
    private static final String OURS = "www.weave.local. 30 CNAME www.example.com.";
    private static final DnsRecord ADDRESS = record(DnsRecordType.A, 192, 0, 2, 1);
    private static final DnsRecord OTHER_ADDRESS = record(DnsRecordType.A, 192, 0, 2, 2);
    private static final DnsRecord TEXT = record(DnsRecordType.TXT, 1, 'x');

    private byte[] known;

    @BeforeEach
    void answerWhatIsKnownHere() throws Exception {
        Nameserver names = Names.alone(30);
        Names.add(names, "www.weave.local", RecordType.CNAME, "www.example.com.");
        Answerer answerer =
                new Answerer(DnsName.wire("weave.local.").orElseThrow(), names.index(), 1);
        byte[] query = Message.query(7, "www.weave.local.", DnsRecordType.A);
        assertEquals(
                Verdict.FORWARD_TARGET, answerer.answer(query, query.length, true, UNRESTRICTED));
        known = Arrays.copyOf(answerer.message(), answerer.messageLength());
    }

    @Test
    void shouldPutTheAddressesOfTheTargetBehindTheAlias() throws Exception {
        Message whole = complete(512, upstream(0, ADDRESS, TEXT, OTHER_ADDRESS));
        assertEquals(
                List.of(OURS, "www.example.com. 60 A 192.0.2.1", "www.example.com. 60 A 192.0.2.2"),
                whole.lines());
        assertEquals(7, whole.id());
        assertEquals(AnswerWriter.NO_ERROR, whole.code());
        assertFalse(whole.isTruncated());
    }

    @Test
    void shouldSayThatTheTargetDoesNotExist() throws Exception {
        Message whole = complete(512, upstream(AnswerWriter.NAME_ERROR));
        assertEquals(List.of(OURS), whole.lines());
        assertEquals(AnswerWriter.NAME_ERROR, whole.code());
    }

    @Test
    void shouldSayThatThereIsMoreWhenItDoesNotFit() throws Exception {
        byte[] upstream = upstream(0, ADDRESS, OTHER_ADDRESS);
        int lengthMax = new AliasAnswer(known, 512).complete(upstream).orElseThrow().length;
        assertFalse(complete(lengthMax, upstream).isTruncated());
        Message cut = complete(lengthMax - 1, upstream);
        assertTrue(cut.isTruncated());
        assertEquals(List.of(OURS, "www.example.com. 60 A 192.0.2.1"), cut.lines());
    }

    @Test
    void shouldSayThatThereIsMoreWhenUpstreamSaysSo() throws Exception {
        Message cut = complete(512, upstream(0x0200, ADDRESS));
        assertTrue(cut.isTruncated());
        assertEquals(List.of(OURS), cut.lines());
    }

    @Test
    void shouldTakeNothingFromAMalformedAnswer() throws Exception {
        byte[] upstream = upstream(0, ADDRESS);
        for (int length = 0; length < upstream.length; length++) {
            byte[] cut = Arrays.copyOf(upstream, length);
            assertEquals(Optional.empty(), new AliasAnswer(known, 512).complete(cut));
        }
    }

    private Message complete(int lengthMax, byte[] upstream) throws Exception {
        return Message.of(new AliasAnswer(known, lengthMax).complete(upstream).orElseThrow());
    }

    /** What a server makes of our query, with these flags beside those of any answer. */
    private static byte[] upstream(int flags, DnsRecord... records) throws Exception {
        byte[] target = DnsName.wire("www.example.com.").orElseThrow();
        ByteBuf answer = Unpooled.buffer().writeBytes(AliasAnswer.query(target, RecordType.A));
        answer.setShort(2, 0x8180 | flags);
        answer.setShort(6, records.length);
        for (DnsRecord record : records) {
            DnsRecordEncoder.DEFAULT.encodeRecord(record, answer);
        }
        return Arrays.copyOf(answer.array(), answer.writerIndex());
    }

    private static DnsRecord record(DnsRecordType type, int... data) {
        ByteBuf content = Unpooled.buffer();
        for (int one : data) {
            content.writeByte(one);
        }
        return new DefaultDnsRawRecord("www.example.com.", type, 60, content);
    }
}
