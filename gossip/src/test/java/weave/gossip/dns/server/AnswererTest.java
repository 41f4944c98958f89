package weave.gossip.dns.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.gossip.dns.server.ClientView.UNRESTRICTED;

import io.netty.handler.codec.dns.DnsRecordType;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.gossip.dns.DnsName;
import weave.gossip.dns.Names;
import weave.gossip.dns.Nameserver;
import weave.gossip.dns.RecordType;
import weave.gossip.dns.server.Answerer.Verdict;

/** Answers from what is known here, without sockets. */
class AnswererTest {
    private final Nameserver names = Names.alone(30);
    private final Answerer answerer =
            new Answerer(DnsName.wire("weave.local.").orElseThrow(), names.index(), 1);

    @Test
    void shouldFollowAliasesAsFarAsTheyAreOurs() throws Exception {
        Names.add(names, "www.weave.local", RecordType.CNAME, "Web.weave.local.");
        Names.add(names, "web.weave.local", RecordType.CNAME, "db.weave.local.");
        Names.add(names, "db.weave.local", RecordType.A, "10.32.0.1");
        Message answer = answered("www.weave.local.", DnsRecordType.A);
        assertEquals(
                List.of(
                        "www.weave.local. 30 CNAME Web.weave.local.",
                        "Web.weave.local. 30 CNAME db.weave.local.",
                        "db.weave.local. 30 A 10.32.0.1"),
                answer.lines());
        assertTrue(answer.isAuthoritative());
        assertEquals(2, answered("www.weave.local.", DnsRecordType.AAAA).answers().size());
        assertEquals(
                List.of("www.weave.local. 30 CNAME Web.weave.local."),
                answered("www.weave.local.", DnsRecordType.CNAME).lines());
    }

    @Test
    void shouldSayThatTheTargetOfAnAliasDoesNotExist() throws Exception {
        Names.add(names, "www.weave.local", RecordType.CNAME, "gone.weave.local.");
        Message answer = answered("www.weave.local.", DnsRecordType.A);
        assertEquals(AnswerWriter.NAME_ERROR, answer.code());
        assertEquals(1, answer.answers().size());
    }

    @Test
    void shouldGiveUpWhenAliasesGoRoundInACircle() throws Exception {
        Names.add(names, "a.weave.local", RecordType.CNAME, "b.weave.local.");
        Names.add(names, "b.weave.local", RecordType.CNAME, "a.weave.local.");
        Message answer = answered("a.weave.local.", DnsRecordType.A);
        assertEquals(AnswerWriter.SERVER_FAILURE, answer.code());
        assertEquals(List.of(), answer.answers());
        assertFalse(answer.isAuthoritative());
    }

    @Test
    void shouldFollowEightAliasesAndNoMore() throws Exception {
        for (int i = 0; i < 9; i++) {
            Names.add(
                    names,
                    "a" + i + ".weave.local",
                    RecordType.CNAME,
                    "a" + (i + 1) + ".weave.local.");
        }
        Names.add(names, "a9.weave.local", RecordType.A, "10.32.0.1");
        assertEquals(9, answered("a1.weave.local.", DnsRecordType.A).answers().size());
        assertEquals(
                AnswerWriter.SERVER_FAILURE, answered("a0.weave.local.", DnsRecordType.A).code());
    }

    @Test
    void shouldHaveOthersAskedForTheAddressesOfTheirNames() throws Exception {
        Names.add(names, "www.weave.local", RecordType.CNAME, "www.example.com.");
        for (DnsRecordType type : List.of(DnsRecordType.A, DnsRecordType.AAAA)) {
            byte[] query = Message.query(7, "www.weave.local.", type);
            assertEquals(
                    Verdict.FORWARD_TARGET,
                    answerer.answer(query, query.length, true, UNRESTRICTED));
            assertArrayEquals(DnsName.wire("www.example.com.").orElseThrow(), answerer.target());
            assertEquals(type.intValue(), answerer.questionType());
            assertEquals(query.length, answerer.questionEnd());
        }
        assertEquals(1, answered("www.weave.local.", DnsRecordType.TXT).answers().size());
    }

    @ParameterizedTest
    @CsvSource({
        "www.example.com., A, FORWARD",
        "2.0.0.127.in-addr.arpa., PTR, FORWARD",
        "2.0.0.127.in-addr.arpa., A, ANSWERED",
        "in-addr.arpa., PTR, ANSWERED",
        "1.0.0.0.ip6.arpa., PTR, FORWARD",
        "none.weave.local., A, ANSWERED",
        "none., A, ANSWERED"
    })
    void shouldKnowWhatIsForOthersToAnswer(String name, String type, Verdict verdict)
            throws Exception {
        byte[] query = Message.query(7, name, DnsRecordType.valueOf(type));
        assertEquals(verdict, answerer.answer(query, query.length, true, UNRESTRICTED));
        if (verdict == Verdict.ANSWERED) {
            assertEquals(AnswerWriter.NAME_ERROR, message().code());
        }
    }

    @Test
    void shouldKnowThatItsDomainExists() throws Exception {
        Message address = answered("Weave.Local.", DnsRecordType.A);
        assertEquals(AnswerWriter.NO_ERROR, address.code());
        assertEquals(List.of(), address.answers());
        Message authority = answered("weave.local.", DnsRecordType.SOA);
        assertTrue(authority.isAuthoritative());
        assertEquals(1, authority.answers().size());
        assertEquals(DnsRecordType.SOA, authority.answers().getFirst().type());
        Names.add(names, "weave.local", RecordType.A, "10.32.0.1");
        assertEquals(1, answered("weave.local.", DnsRecordType.A).answers().size());
        assertEquals(1, answered("weave.local.", DnsRecordType.SOA).answers().size());
    }

    @Test
    void shouldKnowThatANameExistsWhenThereIsOneBelowIt() throws Exception {
        Names.add(names, "_pg._tcp.Db.weave.local", RecordType.SRV, "10 5 80 web.weave.local.");
        Names.add(names, "a.db.weave.local", RecordType.A, "10.32.0.1");
        for (String above : List.of("_tcp.db.weave.local.", "DB.weave.local.", "db.")) {
            Message answer = answered(above, DnsRecordType.A);
            assertEquals(AnswerWriter.NO_ERROR, answer.code(), above);
            assertEquals(List.of(), answer.answers());
        }
        Names.add(names, "db.weave.local", RecordType.A, "10.32.0.2");
        assertEquals(1, answered("db.", DnsRecordType.A).answers().size());
        names.containerDied("c-10.32.0.2");
        names.containerDied("c-10.32.0.1");
        assertEquals(AnswerWriter.NO_ERROR, answered("db.", DnsRecordType.A).code());
        names.containerDied("c-10 5 80 web.weave.local.");
        for (String gone : List.of("_tcp.db.weave.local.", "db.weave.local.")) {
            assertEquals(AnswerWriter.NAME_ERROR, answered(gone, DnsRecordType.A).code(), gone);
        }
    }

    @Test
    void shouldCompleteNamesOfOneLabel() throws Exception {
        Names.add(names, "web.weave.local", RecordType.A, "10.32.0.1");
        assertEquals(List.of("web. 30 A 10.32.0.1"), answered("web.", DnsRecordType.A).lines());
    }

    @Test
    void shouldRefuseWhatItDoesNotUnderstand() throws Exception {
        byte[] query = Message.query(7, "web.weave.local.", DnsRecordType.A);
        byte[] update = query.clone();
        update[2] |= 5 << 3;
        assertEquals(Verdict.ANSWERED, answerer.answer(update, update.length, true, UNRESTRICTED));
        assertEquals(AnswerWriter.NOT_IMPLEMENTED, message().code());
        assertEquals(List.of(), message().questions());
        assertEquals(
                Verdict.ANSWERED, answerer.answer(query, query.length - 1, true, UNRESTRICTED));
        assertEquals(AnswerWriter.FORMAT_ERROR, message().code());
        byte[] answer = query.clone();
        answer[2] |= (byte) 0x80;
        assertEquals(Verdict.IGNORED, answerer.answer(answer, answer.length, true, UNRESTRICTED));
    }

    @Test
    void shouldCutWhatADatagramDoesNotHold() throws Exception {
        for (int i = 0; i < 100; i++) {
            Names.add(names, "big.weave.local", RecordType.A, "10.32.1." + i);
        }
        Message cut = answered("big.weave.local.", DnsRecordType.A);
        assertTrue(cut.isTruncated());
        assertTrue(answerer.messageLength() <= 512 && answerer.messageLength() > 512 - 31);
        Set<String> first = new HashSet<>(cut.lines());
        assertFalse(first.containsAll(answered("big.weave.local.", DnsRecordType.A).lines()));
        byte[] query = Message.query(7, "big.weave.local.", DnsRecordType.A);
        answerer.answer(query, query.length, false, UNRESTRICTED);
        assertEquals(100, new HashSet<>(message().lines()).size());
        assertFalse(message().isTruncated());
        assertEquals(AnswerWriter.LENGTH_MAX, answerer.lengthMax(false));
        assertEquals(512, answerer.lengthMax(true));
    }

    private Message answered(String name, DnsRecordType type) throws Exception {
        byte[] query = Message.query(7, name, type);
        assertEquals(Verdict.ANSWERED, answerer.answer(query, query.length, true, UNRESTRICTED));
        Message answer = message();
        assertEquals(7, answer.id());
        assertEquals(1, answer.questions().size());
        return answer;
    }

    private Message message() throws Exception {
        return Message.of(Arrays.copyOf(answerer.message(), answerer.messageLength()));
    }
}
