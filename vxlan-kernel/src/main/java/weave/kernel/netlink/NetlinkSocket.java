package weave.kernel.netlink;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.linux.call.CallState;
import weave.linux.call.Datagrams;
import weave.linux.call.FileDescriptor;
import weave.linux.call.Pollfd;
import weave.linux.call.Polling;
import weave.linux.call.Sockets;
import weave.linux.netlink.NetlinkConstants;
import weave.linux.socket.SockaddrNl;
import weave.linux.socket.SocketConstants;

/**
 * A conversation with the kernel about the network namespace that the opening thread is in: one
 * request at a time, each with its answer. Threads may share it; they then wait for each other.
 */
public final class NetlinkSocket implements AutoCloseable {
    /**
     * The longest answer. The kernel fills at most 32 KiB at a time when it lists something; a
     * single answer is smaller.
     */
    private static final int ANSWER_LENGTH_MAX = 65_536;

    /**
     * How long to wait for an answer. The kernel answers while it takes the request, so this is
     * plenty.
     */
    private static final int ANSWER_TIMEOUT_MILLIS = 10_000;

    /**
     * The most requests that are sent at once, so that their answers fit into the socket's buffer
     * of 208 KiB.
     */
    private static final int BATCH_MAX = 64;

    /** How often a list is read again if it keeps changing. */
    private static final int DUMP_ATTEMPTS = 10;

    private final CallState state = new CallState();
    private final FileDescriptor socket;

    /** {@code null} after the end of the conversation. */
    private ConversationMemory memory;

    private int sequence;

    /**
     * Opens a conversation.
     *
     * @param protocol such as {@code NETLINK_ROUTE}
     * @throws LinuxException if the kernel refuses
     */
    public NetlinkSocket(int protocol) {
        socket =
                new FileDescriptor(
                        "open netlink socket",
                        Sockets.socket(
                                state,
                                SocketConstants.AF_NETLINK,
                                SocketConstants.SOCK_RAW | SocketConstants.SOCK_CLOEXEC,
                                protocol));
        // Explanations in words, without our own request before them. Old kernels know neither.
        set(NetlinkConstants.NETLINK_EXT_ACK);
        set(NetlinkConstants.NETLINK_CAP_ACK);
        memory = ConversationMemory.take(ANSWER_LENGTH_MAX);
    }

    /**
     * Has the kernel do something and returns what it sent before it acknowledged.
     *
     * @param operation what is done, in an operator's words
     * @throws LinuxException if the kernel refuses
     */
    public synchronized List<NetlinkMessage> request(String operation, RequestWriter request) {
        send(operation, request, NetlinkConstants.NLM_F_ACK);
        return receive(_ -> operation, 0, 1).orThrow();
    }

    /**
     * Has the kernel list all of something.
     *
     * @param operation what is listed, in an operator's words
     * @throws LinuxException if the kernel refuses
     */
    public synchronized List<NetlinkMessage> dump(String operation, RequestWriter request) {
        for (int attempt = 0; attempt < DUMP_ATTEMPTS; attempt++) {
            send(operation, request, NetlinkConstants.NLM_F_DUMP);
            Replies replies = receive(_ -> operation, 0, 1);
            List<NetlinkMessage> answers = replies.orThrow();
            if (!replies.isInterrupted()) {
                return answers;
            }
        }
        throw new LinuxException(operation, Errno.EAGAIN, "it changes faster than it can be read");
    }

    /**
     * Has the kernel do many things, one after the other and with few system calls. It does the
     * others even if it refuses some.
     *
     * @param operation what is done, in an operator's words
     * @return what it refused, in the order of the requests; empty if it did all
     */
    public List<Refusal> requestAll(String operation, List<RequestWriter> requests) {
        return requestAll(_ -> operation, requests);
    }

    /**
     * The same, where each request has words of its own.
     *
     * @param operations what is done by a request, by its position
     */
    public synchronized List<Refusal> requestAll(
            IntFunction<String> operations, List<RequestWriter> requests) {
        List<Refusal> refusals = new ArrayList<>();
        int index = 0;
        while (index < requests.size()) {
            int count = sendSome(operations.apply(index), requests.subList(index, requests.size()));
            refusals.addAll(receive(operations, index, count).refusals());
            index += count;
        }
        return refusals;
    }

    /**
     * Has the kernel do things that build on each other, with few system calls. It tries the later
     * ones even if it refuses an earlier one.
     *
     * @param operation what is done, in an operator's words
     * @return what it sent before it acknowledged the last
     * @throws LinuxException if it refuses one: the reason for the first
     */
    public synchronized List<NetlinkMessage> requestTogether(
            String operation, RequestWriter... requests) {
        int count = sendSome(operation, List.of(requests));
        if (count < requests.length) {
            throw new IllegalArgumentException("more than fits into a datagram");
        }
        return receive(_ -> operation, 0, count).orThrow();
    }

    /**
     * One of many requests that the kernel has refused.
     *
     * @param index the position of the request, from 0
     */
    public record Refusal(int index, LinuxException reason) {}

    /**
     * The kernel's replies to the requests of one datagram.
     *
     * @param answers all messages except acknowledgements and errors
     * @param isInterrupted whether a list changed while it was dumped
     */
    private record Replies(
            List<NetlinkMessage> answers, List<Refusal> refusals, boolean isInterrupted) {
        List<NetlinkMessage> orThrow() {
            if (!refusals.isEmpty()) {
                throw refusals.getFirst().reason();
            }
            return answers;
        }
    }

    /** Ends the conversation. */
    @Override
    public synchronized void close() {
        socket.close();
        if (memory != null) {
            memory.giveBack();
            memory = null;
        }
    }

    private void set(int option) {
        Sockets.setsockoptInt(state, socket.number(), NetlinkConstants.SOL_NETLINK, option, 1);
    }

    private void send(String operation, RequestWriter request, int flags) {
        sequence++;
        MemorySegment message = request.finish(NetlinkConstants.NLM_F_REQUEST | flags, sequence);
        memory.buffer.copyFrom(message);
        // A datagram without an address goes to the kernel.
        int length = (int) message.byteSize();
        int sent =
                Datagrams.sendto(state, socket.number(), memory.buffer.address(), length, 0, 0, 0);
        if (request.isSecret()) {
            memory.buffer.asSlice(0, length).fill((byte) 0);
            message.fill((byte) 0);
        }
        LinuxException.check(operation, sent);
    }

    /**
     * Sends as many requests as go into one datagram; returns how many. The kernel answers the last
     * in any case, and of those before what it refuses.
     */
    private int sendSome(String operation, List<RequestWriter> requests) {
        int count = 0;
        long length = 0;
        int most = Math.min(requests.size(), BATCH_MAX);
        while (count < most) {
            RequestWriter request = requests.get(count);
            boolean isLast =
                    count == most - 1
                            || length + request.length() + requests.get(count + 1).length()
                                    > ANSWER_LENGTH_MAX;
            int flags = isLast ? NetlinkConstants.NLM_F_ACK : 0;
            MemorySegment message =
                    request.finish(NetlinkConstants.NLM_F_REQUEST | flags, sequence + 1);
            if (length + message.byteSize() > ANSWER_LENGTH_MAX) {
                break;
            }
            MemorySegment.copy(message, 0, memory.buffer, length, message.byteSize());
            length += message.byteSize();
            sequence++;
            count++;
        }
        LinuxException.check(
                operation,
                Datagrams.sendto(
                        state, socket.number(), memory.buffer.address(), (int) length, 0, 0, 0));
        return count;
    }

    /**
     * Receives until the last of the {@code count} requests just sent is acknowledged, refused or
     * dumped completely.
     *
     * @param firstIndex the position of the first of them in {@code operations}
     */
    private Replies receive(IntFunction<String> operations, int firstIndex, int count) {
        List<NetlinkMessage> answers = new ArrayList<>();
        List<Refusal> refusals = new ArrayList<>();
        boolean isInterrupted = false;
        int firstSequence = sequence - count + 1;
        int finished = 0;
        while (finished < count) {
            String operation = operations.apply(firstIndex + finished);
            for (NetlinkMessage message : NetlinkMessage.split(datagram(operation))) {
                int offset = message.sequence() - firstSequence;
                if (offset < 0 || offset >= count) {
                    // This is left over from a request that failed half-way.
                    continue;
                }
                isInterrupted |= message.isInterrupted();
                switch (message.type()) {
                    case NetlinkConstants.NLMSG_ERROR, NetlinkConstants.NLMSG_DONE -> {
                        finished = offset + 1;
                        if (message.result() < 0) {
                            int index = firstIndex + offset;
                            refusals.add(
                                    new Refusal(index, refusal(operations.apply(index), message)));
                        }
                    }
                    case NetlinkConstants.NLMSG_NOOP -> {}
                    default -> answers.add(message);
                }
            }
        }
        return new Replies(answers, refusals, isInterrupted);
    }

    private static LinuxException refusal(String operation, NetlinkMessage message) {
        String explanation = message.explanation();
        return explanation.isEmpty()
                ? new LinuxException(operation, -message.result())
                : new LinuxException(operation, -message.result(), explanation);
    }

    /** A copy of the next datagram that comes from the kernel itself. */
    private byte[] datagram(String operation) {
        while (true) {
            memory.senderLength.set(JAVA_INT, 0, (int) SockaddrNl.SIZE);
            int length =
                    Datagrams.recvfrom(
                            state,
                            socket.number(),
                            memory.buffer.address(),
                            ANSWER_LENGTH_MAX,
                            SocketConstants.MSG_TRUNC | SocketConstants.MSG_DONTWAIT,
                            memory.sender.address(),
                            memory.senderLength.address());
            if (length == -Errno.EAGAIN) {
                // It is rare: most answers are there before the request has returned.
                awaitAnswer(operation);
                continue;
            }
            if (length == -Errno.EINTR) {
                continue;
            }
            LinuxException.check(operation, length);
            if (length > ANSWER_LENGTH_MAX) {
                throw new LinuxException(operation, Errno.EMSGSIZE, length + " bytes of answer");
            }
            // Another process could send us datagrams; only the kernel has the id 0.
            if (SockaddrNl.nl_pid(memory.sender, 0) == 0) {
                return memory.buffer.asSlice(0, length).toArray(JAVA_BYTE);
            }
        }
    }

    private void awaitAnswer(String operation) {
        Pollfd.set(memory.pollfd, 0, socket.number(), Pollfd.POLLIN);
        int ready;
        do {
            ready = Polling.poll(state, memory.pollfd.address(), 1, ANSWER_TIMEOUT_MILLIS);
        } while (ready == -Errno.EINTR);
        LinuxException.check(operation, ready);
        if (ready == 0) {
            throw new LinuxException(operation, Errno.ETIMEDOUT);
        }
    }
}
