package weave.gossip.dns.server;

import java.util.Arrays;
import weave.gossip.dns.Answers;
import weave.gossip.dns.DnsName;
import weave.gossip.dns.NameIndex;
import weave.gossip.dns.RecordType;

/**
 * Answers questions from the index of names, or says who else has to be asked. Bytes in, bytes out;
 * allocates only to choose among several addresses of a name. Used by one thread.
 */
final class Answerer {
    /** The longest datagram over IPv4. */
    private static final int DATAGRAM_LENGTH_MAX = 65_507;

    /** How many aliases of aliases are followed for one question. */
    private static final int ALIASES_MAX = 8;

    private static final byte[] REVERSE = DnsName.wire(DnsName.REVERSE_DOMAIN).orElseThrow();
    private static final byte[] REVERSE_6 = DnsName.wire(DnsName.REVERSE_DOMAIN_6).orElseThrow();

    private final byte[] domain;
    private final byte[] authority;
    private final NameIndex index;
    private final Question question = new Question();
    private final AnswerWriter writer = new AnswerWriter();
    private int[] order = new int[64];
    private long random;
    private byte[] target;
    private ClientView client = ClientView.UNRESTRICTED;

    /** Says what is to be done with a message. */
    enum Verdict {
        /** Send the answer, which is in {@link #message}. */
        ANSWERED,
        /** Send the refusal, which is in {@link #message}. */
        REFUSED,
        /** Do nothing. */
        IGNORED,
        /** Try again shortly: the answer depends on a client that is not identified yet. */
        DELAY,
        /** Ask the servers upstream. */
        FORWARD,
        /**
         * Ask the servers upstream for {@link #target}, of which the name is an alias. The answer
         * so far is in {@link #message}.
         */
        FORWARD_TARGET
    }

    /**
     * @param domain the bytes of our domain, in lower case
     * @param seed for the random order of answers
     */
    Answerer(byte[] domain, NameIndex index, long seed) {
        this.domain = domain;
        this.authority = Answers.authority(domain);
        this.index = index;
        this.random = seed | 1;
    }

    /**
     * Refuses a query of somebody whose questions are not answered. The refusal is not longer than
     * the query, so that nobody can make us send others more than he sends himself.
     */
    private Verdict refuse(byte[] query, int length) {
        Question.Kind kind = question.read(query, length);
        if (kind == Question.Kind.NONE) {
            return Verdict.IGNORED;
        }
        int end = kind == Question.Kind.QUERY ? question.end : Question.HEADER_LENGTH;
        writer.begin(query, end, AnswerWriter.REFUSED, false, AnswerWriter.LENGTH_MAX);
        addOpt(0);
        return Verdict.REFUSED;
    }

    /** Handles a query, which came by UDP or by TCP. */
    Verdict answer(byte[] query, int length, boolean datagram, ClientView view) {
        if (view.access() == ClientView.Access.NONE) {
            return refuse(query, length);
        }
        client = view;
        Verdict verdict = find(query, length, datagram);
        if (verdict == Verdict.FORWARD && !isRecursive()) {
            return refuse(query, length);
        }
        if (verdict == Verdict.ANSWERED) {
            addOpt(isUnknownVersion() ? Opt.BAD_VERSION : 0);
        }
        return verdict;
    }

    private boolean isRecursive() {
        return client.access() == ClientView.Access.RECURSIVE;
    }

    private void addOpt(int moreCode) {
        if (question.hasOpt) {
            writer.opt(moreCode, question.dnssecOk);
        }
    }

    private boolean isUnknownVersion() {
        return question.hasOpt && question.optVersion != Opt.VERSION;
    }

    private Verdict find(byte[] query, int length, boolean datagram) {
        Question.Kind kind = question.read(query, length);
        switch (kind) {
            case NONE -> {
                return Verdict.IGNORED;
            }
            case MALFORMED -> {
                return error(query, AnswerWriter.FORMAT_ERROR);
            }
            case OTHER_OPCODE -> {
                return error(query, AnswerWriter.NOT_IMPLEMENTED);
            }
            case QUERY -> {
                // Answered below.
            }
        }
        if (isUnknownVersion()) {
            return error(query, AnswerWriter.NO_ERROR);
        }
        int lengthMax = recordsMax(datagram);
        if (question.isWithin(REVERSE) && REVERSE.length > domainLengthIfWithin()) {
            return reverse(query, lengthMax);
        }
        if (question.isWithin(REVERSE_6) && REVERSE_6.length > domainLengthIfWithin()) {
            return reverse6(query, lengthMax);
        }
        boolean isWithin = question.isWithin(domain);
        if (question.labels == 1 && !isWithin) {
            question.complete(domain);
            return local(query, lengthMax);
        }
        return isWithin ? local(query, lengthMax) : Verdict.FORWARD;
    }

    /**
     * The bytes of the answer, from the array's beginning. They are valid until the next question.
     */
    byte[] message() {
        return writer.message();
    }

    int messageLength() {
        return writer.length();
    }

    /** Where the question ends in the last query. */
    int questionEnd() {
        return question.end;
    }

    int questionType() {
        return question.type;
    }

    /** How many bytes the asker of the last query takes. */
    int lengthMax(boolean datagram) {
        return datagram
                ? Math.min(question.datagramLengthMax, DATAGRAM_LENGTH_MAX)
                : AnswerWriter.LENGTH_MAX;
    }

    /** The same, less what we say of ourselves behind the records. */
    int recordsMax(boolean datagram) {
        return lengthMax(datagram) - (question.hasOpt ? Opt.LENGTH : 0);
    }

    /**
     * Who asked the last query.
     *
     * @param query its bytes; taken over
     */
    Asker asker(byte[] query, boolean datagram) {
        return new Asker(
                query, question.end, lengthMax(datagram), question.hasOpt, question.dnssecOk);
    }

    byte[] target() {
        return target;
    }

    private int domainLengthIfWithin() {
        return question.isWithin(domain) ? domain.length : 0;
    }

    private Verdict local(byte[] query, int lengthMax) {
        Answers answers =
                question.count == 1 ? index.find(question.name, question.nameLength) : null;
        boolean isDomain = question.count == 1 && question.nameLength == domain.length;
        if (answers == null && !isDomain) {
            return nameError(query);
        }
        writer.begin(query, question.end, AnswerWriter.NO_ERROR, true, lengthMax);
        if (isDomain && question.type == RecordType.SOA) {
            writer.only(domain, 0, domain.length, authority);
            return Verdict.ANSWERED;
        }
        if (answers == null) {
            return Verdict.ANSWERED;
        }
        byte[][] records = answers.records(question.type);
        int nameLength = question.end - 4 - Question.HEADER_LENGTH;
        if (records.length > 0 || answers.target() == null) {
            addAll(query, Question.HEADER_LENGTH, nameLength, preferred(answers));
            return answeredOrDelayed(answers);
        }
        return follow(query, nameLength, answers);
    }

    /** Follows aliases of aliases as far as they are ours. */
    private Verdict follow(byte[] query, int queryNameLength, Answers first) {
        Answers alias = first;
        byte[] names = query;
        int from = Question.HEADER_LENGTH;
        int nameLength = queryNameLength;
        for (int i = 0; i < ALIASES_MAX; i++) {
            if (!writer.add(names, from, nameLength, alias.records(RecordType.CNAME)[0])) {
                return Verdict.ANSWERED;
            }
            target = alias.target();
            names = target;
            from = 0;
            nameLength = target.length;
            question.rename(target);
            if (!question.isWithin(domain)) {
                return isAddress() && isRecursive() ? Verdict.FORWARD_TARGET : Verdict.ANSWERED;
            }
            alias = index.find(question.name, question.nameLength);
            if (alias == null) {
                writer.code(AnswerWriter.NAME_ERROR);
                return Verdict.ANSWERED;
            }
            byte[][] records = alias.records(question.type);
            if (records.length > 0 || alias.target() == null) {
                addEach(names, from, nameLength, preferred(alias));
                return answeredOrDelayed(alias);
            }
        }
        writer.begin(
                query, question.end, AnswerWriter.SERVER_FAILURE, false, AnswerWriter.LENGTH_MAX);
        return Verdict.ANSWERED;
    }

    private Verdict answeredOrDelayed(Answers answers) {
        return client.isPending() && hasChoice(answers) ? Verdict.DELAY : Verdict.ANSWERED;
    }

    private boolean hasChoice(Answers answers) {
        return isAddress()
                && answers.records(RecordType.A).length + answers.records(RecordType.AAAA).length
                        > 1;
    }

    /** The requested records in the client's networks; all of them if the name has none there. */
    private byte[][] preferred(Answers answers) {
        byte[][] all = answers.records(question.type);
        if (!hasChoice(answers) || client == ClientView.UNRESTRICTED) {
            return all;
        }
        byte[][] own = inOwnNetworks(all);
        int otherType = question.type == RecordType.A ? RecordType.AAAA : RecordType.A;
        boolean isInOwnNetworks =
                own.length > 0
                        || client.isDualStack()
                                && inOwnNetworks(answers.records(otherType)).length > 0;
        return isInOwnNetworks ? own : all;
    }

    private byte[][] inOwnNetworks(byte[][] records) {
        return Arrays.stream(records)
                .filter(record -> client.ownNetworks().test(Answers.address(record)))
                .toArray(byte[][]::new);
    }

    private boolean isAddress() {
        return question.type == RecordType.A || question.type == RecordType.AAAA;
    }

    private Verdict reverse(byte[] query, int lengthMax) {
        if (question.count != 1 || question.type != RecordType.PTR) {
            return nameError(query);
        }
        Answers answers = index.find(question.name, question.nameLength);
        if (answers == null) {
            return question.isReverseAddress() ? Verdict.FORWARD : nameError(query);
        }
        return pointer(query, lengthMax, answers);
    }

    /**
     * Answers a question in the domain of IPv6 addresses. All that is not ours goes upstream. IPv4
     * has refusals like those of Weave Net, which knows nothing of IPv6.
     */
    private Verdict reverse6(byte[] query, int lengthMax) {
        Answers answers =
                question.count == 1 ? index.find(question.name, question.nameLength) : null;
        return answers == null ? Verdict.FORWARD : pointer(query, lengthMax, answers);
    }

    private Verdict pointer(byte[] query, int lengthMax, Answers answers) {
        writer.begin(query, question.end, AnswerWriter.NO_ERROR, true, lengthMax);
        int nameLength = question.end - 4 - Question.HEADER_LENGTH;
        addAll(query, Question.HEADER_LENGTH, nameLength, answers.records(question.type));
        return Verdict.ANSWERED;
    }

    private void addAll(byte[] names, int from, int nameLength, byte[][] records) {
        if (records.length == 1) {
            writer.only(names, from, nameLength, records[0]);
        } else {
            addEach(names, from, nameLength, records);
        }
    }

    /** Appends records in random order, so that askers spread over the containers of a name. */
    private void addEach(byte[] names, int from, int nameLength, byte[][] records) {
        if (order.length < records.length) {
            order = new int[2 * records.length];
        }
        for (int i = 0; i < records.length; i++) {
            int place = nextBelow(i + 1);
            order[i] = order[place];
            order[place] = i;
        }
        for (int i = 0; i < records.length; i++) {
            if (!writer.add(names, from, nameLength, records[order[i]])) {
                return;
            }
        }
    }

    private Verdict nameError(byte[] query) {
        writer.begin(query, question.end, AnswerWriter.NAME_ERROR, false, AnswerWriter.LENGTH_MAX);
        return Verdict.ANSWERED;
    }

    private Verdict error(byte[] query, int code) {
        writer.begin(query, Question.HEADER_LENGTH, code, false, AnswerWriter.LENGTH_MAX);
        return Verdict.ANSWERED;
    }

    /** A random number, by Marsaglia's xorshift: it keeps no secret, so any generator will do. */
    private int nextBelow(int bound) {
        random ^= random << 13;
        random ^= random >>> 7;
        random ^= random << 17;
        return (int) ((random >>> 32) * bound >>> 32);
    }
}
