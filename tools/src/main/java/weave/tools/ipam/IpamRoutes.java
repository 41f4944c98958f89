package weave.tools.ipam;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.core.peer.PeerName;
import weave.gossip.ipam.Allocator;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.IpamConfig;
import weave.gossip.ipam.IpamException;
import weave.gossip.ipam.PeerStanding;
import weave.gossip.ipam.RepairReport;
import weave.tools.support.http.RefusalException;
import weave.tools.support.http.Request;
import weave.tools.support.http.Response;
import weave.tools.support.http.Routes;
import weave.tools.workload.addressing.Liveness;

/**
 * The routes that hand out addresses and take them back, in Weave Net's forms. They are absent
 * where address management is switched off; scripts go by that.
 */
public final class IpamRoutes {
    private static final String CHECK_ALIVE = "check-alive";
    private static final String PATIENT = "noErrorOnUnknown";

    private static final String CONNECTED =
            " is connected: it runs, or was started again. Run weave reset there, which hands its"
                    + " addresses over; a host that lost power counts as connected for a minute";

    /** Together 5 s. */
    private static final int LOOKS_FOR_THE_DEAD = 25;

    private static final int LOOK_MILLIS = 200;

    private final Allocator allocator;
    private final RemovalRules removal;
    private final Liveness liveness;
    private final Executor loop;
    private final Runnable onLeave;

    private IpamRoutes(
            Allocator allocator,
            RemovalRules removal,
            Liveness liveness,
            Executor loop,
            Runnable onLeave) {
        this.allocator = allocator;
        this.removal = removal;
        this.liveness = liveness;
        this.loop = loop;
        this.onLeave = onLeave;
    }

    /**
     * Adds what hands out addresses, takes them back and tells whose they are.
     *
     * @param loop the thread on which the allocator is used
     * @param onLeave called when this host gives up its ranges
     */
    static void addTo(
            Routes routes,
            Allocator allocator,
            RemovalRules removal,
            Liveness liveness,
            Executor loop,
            Runnable onLeave) {
        IpamRoutes ipam = new IpamRoutes(allocator, removal, liveness, loop, onLeave);
        routes.add("GET", "/ip", ipam::all)
                .add("GET", "/ip/{id}", r -> ipam.lookup(r, allocator.defaultSubnet()))
                .add("POST", "/ip/{id}", r -> ipam.allocate(r, allocator.defaultSubnet()))
                .add("DELETE", "/ip/{id}", ipam::releaseAll)
                .add("DELETE", "/ip/{id}/{ip}", ipam::release)
                .add("GET", "/ip/{id}/{ip}/{prefixlen}", r -> ipam.lookup(r, subnet(r)))
                .add("POST", "/ip/{id}/{ip}/{prefixlen}", r -> ipam.allocate(r, subnet(r)))
                .add("PUT", "/ip/{id}/{ip}/{prefixlen}", ipam::claim)
                .add("GET", "/ring", ipam::ring)
                .add(
                        "GET",
                        "/ipinfo/defaultsubnet",
                        _ -> text(allocator.defaultSubnet().toString()))
                .add("GET", "/ipinfo/tracker", _ -> text("\n"))
                .add("DELETE", "/peer", ipam::leave)
                .add("DELETE", "/peer/{id}", ipam::removePeer)
                .add("GET", "/ipam/check", ipam::check)
                .add("POST", "/ipam/repair", ipam::repair);
    }

    /** Blocks until there is an address; who hangs up gives up. */
    private CompletionStage<Response> allocate(Request request, Cidr subnet) {
        request.expect(CHECK_ALIVE);
        boolean isContainer = isContainer(request);
        String id = request.part("id");
        CompletableFuture<Cidr> operation = allocator.allocate(id, subnet, isContainer);
        CompletableFuture<Response> answer =
                answered(operation, cidr -> Response.text(Response.OK, cidr.toString()), "");
        return isContainer ? checked(id, operation, answer) : answer;
    }

    private CompletionStage<Response> claim(Request request) {
        request.expect(CHECK_ALIVE, PATIENT);
        Cidr cidr = cidr(request);
        boolean isContainer = isContainer(request);
        String id = request.part("id");
        CompletableFuture<Void> operation =
                allocator.claim(id, cidr, isContainer, request.flag(PATIENT));
        CompletableFuture<Response> answer =
                answered(
                        operation,
                        _ -> Response.text(Response.NO_CONTENT, ""),
                        "Unable to claim: ");
        return isContainer ? checked(id, operation, answer) : answer;
    }

    /**
     * The answer, unless the container has ended before it came: nobody would take its addresses
     * back, who hears of ends as they happen.
     */
    private CompletionStage<Response> checked(
            String id, CompletableFuture<?> operation, CompletableFuture<Response> answer) {
        CompletableFuture<Response> checked =
                answer.thenCombine(
                        answer.thenCompose(_ -> liveness.hasEnded(id)),
                        (response, ended) -> ended ? cancelled(id) : response);
        checked.whenComplete((_, _) -> {
            if (checked.isCancelled()) {
                operation.cancel(false);
            }
        });
        return checked;
    }

    private Response cancelled(String id) {
        allocator.containerDestroyed(id);
        return Response.text(Response.OK, "cancelled");
    }

    private CompletionStage<Response> lookup(Request request, Cidr subnet) {
        String id = request.part("id");
        // CNI and netavark allocate for each interface, as cni:<container id>:<interface>.
        Stream<String> ofInterfaces =
                allocator.containers().stream()
                        .filter(ident ->
                                ident.startsWith("cni:" + id + ":")
                                        || ident.startsWith("cni-ipam:" + id + ":"))
                        .sorted();
        return text(
                Stream.concat(Stream.of(id), ofInterfaces)
                        .flatMap(ident -> allocator.lookup(ident, subnet.range()).stream())
                        .map(Cidr::toString)
                        .collect(Collectors.joining(" ")));
    }

    private CompletionStage<Response> all(Request request) {
        ArrayNode owned = JsonNodeFactory.instance.arrayNode();
        allocator
                .all()
                .forEach((ident, cidrs) -> {
                    ObjectNode one = owned.addObject().put("containerid", ident);
                    ArrayNode addresses = one.putArray("addrs");
                    cidrs.forEach(cidr -> addresses.add(cidr.toString()));
                });
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        body.set("owned", owned);
        return CompletableFuture.completedStage(Response.json(body.toString()));
    }

    private CompletionStage<Response> releaseAll(Request request) {
        return answered(
                allocator.releaseAll(request.part("id")),
                _ -> Response.text(Response.NO_CONTENT, ""),
                "");
    }

    private CompletionStage<Response> release(Request request) {
        Cidr address = parse(request.part("ip"), "32");
        return answered(
                allocator.release(request.part("id"), address.number()),
                _ -> Response.text(Response.NO_CONTENT, ""),
                "Unable to free: ");
    }

    private CompletionStage<Response> ring(Request request) {
        return answered(allocator.prime(), _ -> Response.text(Response.OK, ""), "");
    }

    private CompletionStage<Response> leave(Request request) {
        onLeave.run();
        return answered(allocator.shutDown(), _ -> Response.text(Response.NO_CONTENT, ""), "");
    }

    /**
     * Nobody takes over what is in use. Somebody unknown has nothing, which scripts take for done;
     * {@code strict} refuses that, too. A peer that has just died is in the mesh until its
     * connections have ended and everybody has said so, so that is waited for.
     */
    private CompletionStage<Response> removePeer(Request request) {
        return removePeer(request, LOOKS_FOR_THE_DEAD);
    }

    private CompletionStage<Response> removePeer(Request request, int looks) {
        String shown = request.part("id").replaceAll("\\p{Cntrl}", "?");
        Optional<String> peer = removal.resolve(request.part("id"));
        return switch (peer.map(allocator::standing).orElse(PeerStanding.UNKNOWN)) {
            case SELF ->
                    refusal(
                            Response.CONFLICT,
                            shown + " is this peer; weave reset hands its addresses over");
            case PRESENT, NEIGHBOUR ->
                    looks > 0
                            ? later(() -> removePeer(request, looks - 1))
                            : refusal(Response.CONFLICT, shown + CONNECTED);
            case UNKNOWN ->
                    request.flag("strict")
                            ? refusal(Response.NOT_FOUND, "no such peer: " + shown)
                            : takeOver(peer.orElse(PeerName.NONE.toString()), shown);
            case ABSENT ->
                    removal.needsForce() && !request.flag("force")
                            ? refusal(Response.CONFLICT, RemovalRules.needsForceFor(shown))
                            : takeOver(peer.orElseThrow(), shown);
        };
    }

    private CompletionStage<Response> later(Supplier<CompletionStage<Response>> what) {
        Executor soon = CompletableFuture.delayedExecutor(LOOK_MILLIS, TimeUnit.MILLISECONDS, loop);
        return CompletableFuture.supplyAsync(what, soon).thenCompose(answer -> answer);
    }

    private CompletionStage<Response> takeOver(String peer, String shown) {
        return answered(
                allocator.takeOver(peer),
                gained ->
                        Response.text(Response.OK, gained + " IPs taken over from " + shown + "\n"),
                "");
    }

    /** Before there is a ring, nobody can contradict. */
    private CompletionStage<Response> check(Request request) {
        if (allocator.status().entries().isEmpty()) {
            return refusal(
                    Response.SERVICE_UNAVAILABLE,
                    "nothing to compare: the peers have not agreed yet who owns which addresses;"
                            + " see weave status ipam");
        }
        return answered(allocator.repair(true), IpamRoutes::text, "");
    }

    private CompletionStage<Response> repair(Request request) {
        request.expect("dry-run");
        return answered(allocator.repair(request.flag("dry-run")), IpamRoutes::text, "");
    }

    /** The first line begins with {@code ok}, {@code repaired} or {@code conflict}. */
    private static Response text(RepairReport report) {
        StringBuilder text = new StringBuilder();
        if (report.isClean()) {
            text.append("ok: ").append(report.answered().size()).append(" peer(s) agree\n");
        } else {
            text.append(report.applied() ? "repaired" : "conflict").append('\n');
        }
        lines(text, report.applied() ? "changed" : "to change", report.changes());
        lines(text, "release one of them", report.duplicates());
        lines(text, "not asked: an original peer, or out of reach", report.silent());
        return Response.text(Response.OK, text.toString());
    }

    private static void lines(StringBuilder text, String title, List<String> lines) {
        lines.forEach(
                line -> text.append("  ").append(title).append(": ").append(line).append('\n'));
    }

    /** An ident of which somebody wants to know whether it still runs is a container's. */
    private static boolean isContainer(Request request) {
        return request.flag(CHECK_ALIVE);
    }

    private static Cidr subnet(Request request) {
        Cidr subnet = cidr(request);
        if (!subnet.isNetwork()) {
            throw bad("invalid subnet - bits after network prefix are not all zero: " + subnet);
        }
        if (subnet.size() < IpamConfig.SIZE_MIN) {
            throw bad(
                    "invalid subnet - smaller than minimum size "
                            + IpamConfig.SIZE_MIN
                            + ": "
                            + subnet);
        }
        return subnet;
    }

    private static Cidr cidr(Request request) {
        return parse(request.part("ip"), request.part("prefixlen"));
    }

    private static Cidr parse(String address, String prefixLength) {
        try {
            return Cidr.parseIpv4(address, prefixLength);
        } catch (IllegalArgumentException e) {
            throw bad(e.getMessage());
        }
    }

    private static RefusalException bad(String reason) {
        return new RefusalException(Response.BAD_REQUEST, reason.replaceAll("\\p{Cntrl}", "?"));
    }

    private static CompletionStage<Response> refusal(int status, String reason) {
        return CompletableFuture.completedStage(Response.refusal(status, reason));
    }

    private static CompletionStage<Response> text(String body) {
        return CompletableFuture.completedStage(Response.text(Response.OK, body));
    }

    /**
     * What an operation has answered; {@code prefix} goes before the reason if it was refused.
     * Cancelling it cancels the operation.
     */
    private static <T> CompletableFuture<Response> answered(
            CompletableFuture<T> operation, Function<T, Response> rendered, String prefix) {
        CompletableFuture<Response> answer =
                operation.handle((value, failure) -> {
                    if (failure instanceof IpamException refused) {
                        return Response.refusal(
                                Response.BAD_REQUEST, prefix + refused.getMessage());
                    }
                    if (failure instanceof CancellationException) {
                        return Response.text(Response.OK, "cancelled");
                    }
                    if (failure != null) {
                        throw new CompletionException(failure);
                    }
                    return rendered.apply(value);
                });
        answer.whenComplete((_, _) -> {
            if (answer.isCancelled()) {
                operation.cancel(false);
            }
        });
        return answer;
    }
}
