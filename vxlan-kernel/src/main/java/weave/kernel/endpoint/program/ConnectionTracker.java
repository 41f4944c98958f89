package weave.kernel.endpoint.program;

import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R9;

import java.util.List;
import weave.kernel.endpoint.maps.Connection;
import weave.kernel.endpoint.maps.ConnectionKey;
import weave.kernel.endpoint.maps.PolicyLayouts;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Field;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.StackAllocator;

/**
 * The stage that finds or creates a packet's connection, and has the translation and policy stages
 * decide about new ones. Every connection is tracked, also where no policy applies, so that a later
 * policy recognises replies.
 *
 * <pre>
 *   known, allowed in this generation ─────────────────────────────▶ update state
 *   known, policies have changed ──▶ policy ───────────────────────▶ update state
 *   unknown, expired, a new SYN ─▶ translate ──▶ policy ──▶ store ──▶ update state
 * </pre>
 */
final class ConnectionTracker {
    private final Pipeline pipeline;
    private final BpfAssembler asm;
    private final Label known = new Label("known connection");
    private final Label fresh = new Label("new connection");

    /** The backend is chosen, and the connection is still to be evaluated and stored. */
    private final Label chosen = new Label("backend chosen");

    private final Label current = new Label("connection is current");

    private ConnectionTracker(Pipeline pipeline) {
        this.pipeline = pipeline;
        this.asm = pipeline.asm;
    }

    /**
     * Continues with the allowed connection in R9, and its flags and translation in the pipeline.
     */
    static void track(Pipeline pipeline) {
        ConnectionTracker tracker = new ConnectionTracker(pipeline);
        if (pipeline.isOutbound) {
            tracker.findOutbound();
        } else {
            tracker.findInbound();
        }
        tracker.reevaluate();
        tracker.open();
        tracker.refresh();
    }

    /**
     * A translated entry has the backend's address in its key, and is reached only by its alias.
     */
    private void findOutbound() {
        Label alias = new Label("try an alias");
        Label noAlias = new Label("no alias");
        pipeline.findLive(pipeline.key, alias);
        pipeline.jumpIfSet(
                Connection.FLAGS.at(R9), Connection.TRANSLATED | Connection.RESERVED, alias);
        reopenIfEchoRequest();
        pipeline.jumpIf(pipeline.opens, EQUAL, 0, known);
        keepBridgedHandshake();
        asm.label(alias);
        ServiceTranslator.followAlias(pipeline, noAlias);
        pipeline.findLive(pipeline.key, chosen);
        ServiceTranslator.jumpUnlessOwnEntry(pipeline, chosen);
        asm.jump(known).label(noAlias);
        shareReservation();
    }

    /**
     * A retransmitted SYN stays with conntrack, which may have chosen a backend for the first. With
     * another translation, the client would get answers from two server sockets.
     */
    private void keepBridgedHandshake() {
        pipeline.jumpIfClear(Connection.FLAGS.at(R9), Connection.BRIDGED, fresh);
        pipeline.jumpIfClear(Connection.FLAGS.at(R9), Connection.BEGUN, fresh);
        pipeline.jumpIfDifferent(Connection.OPENER.at(R9), pipeline.opener, fresh);
        pipeline.jumpIfDifferent(Connection.SEQUENCE.at(R9), pipeline.sequence, fresh);
        Connection.jumpIfClosed(asm, fresh);
        asm.jump(known);
    }

    /**
     * A packet without a SYN may be the reply of a connection that has lost its entry, whose port
     * must not change. So it crosses the bridge by the reservation, and conntrack decides.
     */
    private void shareReservation() {
        pipeline.jumpIf(pipeline.opens, NOT_EQUAL, 0, fresh);
        pipeline.findLive(pipeline.key, fresh);
        pipeline.jumpIfClear(Connection.FLAGS.at(R9), Connection.RESERVED, fresh);
        pipeline.jumpIfSet(Connection.FLAGS.at(R9), Connection.COLLIDED, fresh);
    }

    private void findInbound() {
        Label absent = new Label("no connection");
        Label mayBypass = new Label("protocol may bypass");
        Label notUdp = new Label("not a UDP request");
        Label mustCross = new Label("protocol crosses the bridge");
        Label direct = new Label("connection is direct");
        pipeline.jumpIf(pipeline.protocol(), EQUAL, PacketParser.TCP, mayBypass);
        asm.jumpIf32(R1, NOT_EQUAL, PacketParser.UDP, mustCross);
        pipeline.jumpIf(pipeline.isFirstFragment, EQUAL, 0, mayBypass);
        asm.label(mustCross);
        pipeline.returnIfPossible();
        asm.label(mayBypass);
        pipeline.jumpIf(pipeline.opens, NOT_EQUAL, 0, fresh);
        pipeline.findLive(pipeline.key, absent);
        pipeline.jumpIf(pipeline.protocol(), NOT_EQUAL, PacketParser.UDP, notUdp);
        Label udpReply = new Label("UDP reply");
        pipeline.jumpIf(Connection.OPENER.at(R9), EQUAL, Connection.OPENED_BY_CONTAINER, udpReply);
        udpRequest();
        asm.label(udpReply);
        // A reply that netfilter must translate matches only the entry that BridgeExit has made.
        pipeline.jumpIfClear(Connection.FLAGS.at(R9), Connection.BRIDGED, known);
        pipeline.jumpIf(pipeline.bridgeEntry, EQUAL, 0, known);
        pipeline.expireIn(Connection.LAYOUT.at(R9), Connection.DATAGRAM_TIMEOUT);
        asm.jump(pipeline.returnToBridge).label(absent);
        // Without an entry, TCP is either such a reply or in the middle of a connection.
        pipeline.jumpIf(pipeline.protocol(), NOT_EQUAL, PacketParser.TCP, fresh);
        pipeline.returnIfPossible();
        // Conntrack has translated a reply to an earlier attempt. Its entry would hide the alias.
        ServiceTranslator.findAlias(pipeline, fresh);
        Connection.jumpIfClosed(asm, fresh);
        asm.jump(pipeline.drop).label(notUdp);
        pipeline.jumpIfClear(Connection.FLAGS.at(R9), Connection.BRIDGED, direct);
        pipeline.returnIfPossible();
        asm.label(direct);
        reopenIfEchoRequest();
        // Forwarded packets must not inherit the exemption of the host's own connection.
        pipeline.jumpIf(Connection.OPENER.at(R9), NOT_EQUAL, Connection.OPENED_BY_HOST, known);
        pipeline.jumpIf(pipeline.isFromHostStack, NOT_EQUAL, 0, known);
        pipeline.jumpIf(pipeline.opener, NOT_EQUAL, Connection.OPENED_BY_HOST, fresh);
    }

    /** An echo request is no reply, even if it has the identifier of the other end's ping. */
    private void reopenIfEchoRequest() {
        Label other = new Label("no echo request");
        pipeline.jumpIf(pipeline.isEchoRequest, EQUAL, 0, other);
        pipeline.jumpIfDifferent(Connection.OPENER.at(R9), pipeline.opener, fresh);
        asm.label(other);
    }

    /**
     * UDP has no SYN, and masquerading reuses a tuple for other clients, so a request from another
     * client starts a new flow. Replies take the path of the latest request.
     */
    private void udpRequest() {
        pipeline.jumpIfDifferent(Connection.OPENER.at(R9), pipeline.opener, fresh);
        pipeline.jumpIfDifferent(Connection.PEER.at(R9), pipeline.peer, fresh);
        Label bridged = new Label("request crossed the bridge");
        Label free = new Label("request may take either path");
        pipeline.jumpIfClear(Connection.FLAGS.at(R9), Connection.HELD, free);
        pipeline.returnIfPossible();
        asm.jump(known).label(free).mov(R2, Connection.BRIDGED);
        pipeline.jumpIf(pipeline.isDirect, EQUAL, 0, bridged);
        asm.mov(R2, 0).label(bridged).store(Connection.FLAGS.at(R9), R2).jump(known);
    }

    /** A reset has no reply: the entry of a stray one must not admit the other end's packets. */
    private void reopenIfOnlyReset() {
        Label done = new Label("no stray reset");
        Field own = pipeline.isOutbound ? Connection.SENT : Connection.RECEIVED;
        Field other = pipeline.isOutbound ? Connection.RECEIVED : Connection.SENT;
        int certain = Connection.BEGUN | Connection.TRANSLATED | Connection.RESERVED;
        pipeline.jumpIfSet(Connection.FLAGS.at(R9), certain, done);
        pipeline.jumpIfClear(other.at(R9), Connection.RST, done);
        pipeline.jumpIf(own.at(R9), EQUAL, 0, fresh);
        asm.label(done);
    }

    private void reevaluate() {
        Label outdated = new Label("verdict outdated");
        Label denied = new Label("no longer allowed");
        asm.label(known);
        reopenIfOnlyReset();
        pipeline.jumpIfDifferent(Connection.GENERATION.at(R9), pipeline.generation(), outdated);
        asm.jump(current).label(outdated);
        PolicyCheck.evaluate(pipeline, PolicyCheck.Query.ofEntry(pipeline), denied);
        pipeline.copy(Connection.GENERATION.at(R9), pipeline.generation());
        RuleCheck.holdOpenIfAffected(pipeline);
        asm.jump(current).label(denied);
        // Without a SYN the flow starts anew: its other end may be allowed to open it, or
        // netfilter may have chosen another backend since.
        pipeline.jumpIfClear(
                Connection.FLAGS.at(R9), Connection.BEGUN | Connection.TRANSLATED, fresh);
        FlowCounter.countRevoked(pipeline);
        asm.jump(pipeline.deny);
    }

    private void open() {
        Label allowed = new Label("new connection allowed");
        Label denied = new Label("new connection denied");
        asm.label(fresh);
        LegacyFlows.adopt(pipeline, allowed);
        RuleCheck.holdIfUnwatched(pipeline);
        Overflow.holdIfMarked(pipeline);
        pipeline.mergeStates();
        if (pipeline.isOutbound) {
            chooseDestination();
        } else {
            returnIfHeld();
        }
        PolicyCheck.evaluate(
                pipeline,
                new PolicyCheck.Query(
                        PolicyCheck.Query.Occasion.NEW,
                        pipeline.key.get(ConnectionKey.IFINDEX),
                        pipeline.opener,
                        pipeline.peer,
                        pipeline.serverPort),
                denied);
        choosePath();
        markIfProvisional();
        asm.label(allowed);
        pipeline.mergeStates();
        store();
        asm.label(denied);
        FlowCounter.countDenied(pipeline);
        asm.jump(pipeline.deny);
    }

    private void chooseDestination() {
        Label checked = new Label("rules checked");
        ServiceTranslator.chooseBackend(pipeline, checked);
        asm.label(chosen);
        pipeline.mergeStates();
        RuleCheck.holdIfAffected(pipeline);
        asm.label(checked);
        pipeline.mergeStates();
        SourcePorts.avoidCollision(pipeline);
    }

    /** Precedes policy, which must see a reply after netfilter has translated it. */
    private void returnIfHeld() {
        Label free = new Label("no rule applies");
        RuleCheck.holdIfAffected(pipeline);
        pipeline.jumpIfClear(pipeline.flags, Connection.HELD, free);
        pipeline.returnIfPossible();
        asm.label(free);
        pipeline.mergeStates();
    }

    /** Conntrack must see both directions of a connection or neither. */
    private void choosePath() {
        Label bridged = new Label("conntrack may know it");
        Label notOpening = new Label("no SYN");
        Label byArrival = new Label("path by arrival");
        Label done = new Label("path chosen");
        pipeline.jumpIf(pipeline.opens, EQUAL, 0, notOpening);
        pipeline.setBits(pipeline.flags, Connection.BEGUN);
        pipeline.jumpIf(pipeline.protocol(), EQUAL, PacketParser.TCP, byArrival);
        asm.label(notOpening);
        pipeline.jumpIf(pipeline.protocol(), NOT_EQUAL, PacketParser.UDP, bridged);
        asm.label(byArrival);
        if (pipeline.isOutbound) {
            // BridgeExit sets the flag if the packet crosses the bridge after all.
            asm.jump(done);
        } else {
            pipeline.jumpIf(pipeline.isDirect, NOT_EQUAL, 0, done);
        }
        asm.label(bridged);
        pipeline.setBits(pipeline.flags, Connection.BRIDGED);
        asm.label(done);
    }

    /** {@link BridgeExit} must see every packet to a frontend that the port has not translated. */
    private void markIfProvisional() {
        if (pipeline.isOutbound && pipeline.hasPolicy) {
            Label done = new Label("verdict is final");
            // The side is set only if the container is isolated.
            pipeline.jumpIf(pipeline.side, EQUAL, PolicyLayouts.UNKNOWN_SUBJECT, done);
            PolicyCheck.findFrontend(pipeline, pipeline.peer, done);
            pipeline.setBits(pipeline.flags, Connection.PROVISIONAL | Connection.BRIDGED);
            asm.label(done);
        }
    }

    private void store() {
        Label noRoom = new Label("connection table is full");
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            Location draft = draft(pipeline, Connection.TRANSIENT_TIMEOUT);
            ConnectionState.begin(pipeline, draft);
            if (pipeline.isOutbound) {
                ServiceTranslator.storeAlias(pipeline, draft, noRoom);
            }
            FlowCounter.prepare(pipeline, draft);
            ConnectionAllocator.store(pipeline, pipeline.key, draft, noRoom);
        }
        asm.jump(current).label(noRoom);
        Overflow.leaveToNetfilter(pipeline);
    }

    /** Allocates a new entry on the stack, filled from the pipeline. */
    static Location draft(Pipeline pipeline, int timeout) {
        Location draft = pipeline.stack.allocate(Connection.LAYOUT);
        pipeline.copy(draft.get(Connection.PEER), pipeline.peer);
        pipeline.copy(draft.get(Connection.TRANSLATION), pipeline.target);
        pipeline.copy(draft.get(Connection.GENERATION), pipeline.generation());
        pipeline.copy(draft.get(Connection.SEQUENCE), pipeline.sequence);
        pipeline.copy(draft.get(Connection.SERVER_PORT), pipeline.serverPort);
        pipeline.copy(draft.get(Connection.OPENER), pipeline.opener);
        pipeline.copy(draft.get(Connection.FLAGS), pipeline.flags);
        pipeline.copy(draft.get(Connection.LAST_SEEN), pipeline.now);
        pipeline.expireIn(draft, timeout);
        for (Field field :
                List.of(
                        Connection.FLOW_STATE,
                        Connection.SLOT,
                        Connection.ACCOUNT,
                        Connection.SENT,
                        Connection.RECEIVED)) {
            pipeline.clear(draft.get(field));
        }
        return draft;
    }

    private void refresh() {
        asm.label(current);
        ConnectionState.update(pipeline);
        if (!pipeline.isOutbound) {
            inheritBridged();
            pipeline.copy(pipeline.target, Connection.TRANSLATION.at(R9));
        }
        pipeline.copy(pipeline.flags, Connection.FLAGS.at(R9));
    }

    /** BridgeExit has seen that netfilter translated this packet, so replies must return there. */
    private void inheritBridged() {
        Label done = new Label("not translated by netfilter");
        pipeline.jumpIfClear(pipeline.flags, Connection.BRIDGED, done);
        pipeline.setBits(Connection.FLAGS.at(R9), Connection.BRIDGED);
        asm.label(done);
    }
}
