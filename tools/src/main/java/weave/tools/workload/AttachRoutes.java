package weave.tools.workload;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import weave.core.peer.PeerName;
import weave.gossip.ipam.Cidr;
import weave.tools.support.http.RefusalException;
import weave.tools.support.http.Request;
import weave.tools.support.http.Response;
import weave.tools.support.http.Routes;
import weave.tools.support.task.Threads;
import weave.tools.workload.addressing.AddressRequest;
import weave.tools.workload.addressing.AttachException;

/** The routes that change what is on the bridge. Each is answered from a thread of its own. */
public final class AttachRoutes {
    private static final int CONFLICT = 409;

    private final Attacher attacher;
    private final LocalInterfaces interfaces;
    private final Exposures exposures;
    private final ResolverSetup resolver;

    private AttachRoutes(
            Attacher attacher,
            LocalInterfaces interfaces,
            Exposures exposures,
            ResolverSetup resolver) {
        this.attacher = attacher;
        this.interfaces = interfaces;
        this.exposures = exposures;
        this.resolver = resolver;
    }

    /** Adds what attaches containers and the host itself, and who is attached. */
    static void addTo(
            Routes routes,
            Attacher attacher,
            LocalInterfaces interfaces,
            Exposures exposures,
            ResolverSetup resolver) {
        AttachRoutes attaching = new AttachRoutes(attacher, interfaces, exposures, resolver);
        routes.add("POST", "/attach", attaching::attach)
                .add("POST", "/detach", attaching::detach)
                .add("GET", "/ps", attaching::list)
                .add("GET", "/ident/{container}", attaching::ident)
                .add("POST", "/expose", attaching::expose)
                .add("POST", "/expose/{ip}/{prefixlen}", attaching::exposeOne)
                .add("POST", "/hide", attaching::hide);
    }

    private CompletionStage<Response> attach(Request request) {
        request.expect(
                "container",
                "address",
                "no-multicast-route",
                "rewrite-hosts",
                "add-host",
                "no-dns",
                "resolv-conf",
                "fqdn");
        String container = container(request);
        List<AddressRequest> addresses = addresses(request);
        Attacher.Options options =
                new Attacher.Options(
                        !request.flag("no-multicast-route"),
                        request.flag("rewrite-hosts"),
                        parsed(request, "add-host", HostEntry::parse),
                        !request.flag("no-dns"),
                        name(request));
        if (request.flag("resolv-conf")) {
            return answer(() -> attachWithResolver(container, addresses, options));
        }
        return answer(() -> text(attacher.attach(container, addresses, options)));
    }

    /** The line of addresses, followed by those of the container's resolv.conf. */
    private String attachWithResolver(
            String container, List<AddressRequest> addresses, Attacher.Options options) {
        resolver.check();
        List<Cidr> granted = attacher.attach(container, addresses, options);
        try {
            return text(granted) + resolver.configure(container, granted);
        } catch (AttachException refused) {
            String outcome = container + " is attached as " + text(granted).strip();
            throw new AttachException(
                    refused.kind(),
                    outcome + ", but has no name server: " + refused.getMessage(),
                    refused);
        }
    }

    private CompletionStage<Response> detach(Request request) {
        request.expect("container", "address");
        String container = container(request);
        List<AddressRequest> addresses = parsed(request, "address", AddressRequest::parsePresent);
        return answer(() -> text(attacher.detach(container, addresses)));
    }

    private CompletionStage<Response> list(Request request) {
        request.expect("container");
        return answer(() ->
                interfaces.list(request.all("container")).stream()
                        .map(AttachRoutes::line)
                        .collect(Collectors.joining()));
    }

    /** As scripts read it: id, MAC and addresses, between blanks. */
    private static String line(LocalInterfaces.Entry entry) {
        StringJoiner line = new StringJoiner(" ", "", "\n");
        line.add(entry.owner());
        line.add(PeerName.format(entry.mac()));
        entry.addresses().forEach(address -> line.add(address.toString()));
        return line.toString();
    }

    /** Under what a container's addresses and names go. */
    private CompletionStage<Response> ident(Request request) {
        return answer(() -> attacher.ident(request.part("container")));
    }

    private CompletionStage<Response> expose(Request request) {
        request.expect("address", "skipNAT", "fqdn");
        List<AddressRequest> addresses = addresses(request);
        boolean masquerade = !request.flag("skipNAT");
        Optional<String> name = name(request);
        return answer(() -> text(exposures.expose(addresses, masquerade, name)));
    }

    /** As Weave Net's scripts ask: one address, which they have claimed, and nothing in return. */
    private CompletionStage<Response> exposeOne(Request request) {
        request.expect("skipNAT");
        boolean masquerade = !request.flag("skipNAT");
        String text = request.part("ip") + "/" + request.part("prefixlen");
        List<AddressRequest> address;
        try {
            address = List.of(new AddressRequest.Given(Cidr.parse(text)));
        } catch (IllegalArgumentException e) {
            throw new RefusalException(
                    Response.BAD_REQUEST, "unable to parse ip addr: " + e.getMessage());
        }
        return answer(
                () -> {
                    exposures.expose(address, masquerade, Optional.empty());
                    return Response.text(Response.NO_CONTENT, "");
                },
                "unable to expose: ");
    }

    private CompletionStage<Response> hide(Request request) {
        request.expect("address");
        List<AddressRequest> addresses = parsed(request, "address", AddressRequest::parsePresent);
        return answer(() -> text(exposures.hide(addresses)));
    }

    private static String container(Request request) {
        List<String> given = request.all("container");
        if (given.size() != 1) {
            throw new RefusalException(Response.BAD_REQUEST, "container: want one");
        }
        return given.getFirst();
    }

    private static Optional<String> name(Request request) {
        List<String> names = request.all("fqdn");
        if (names.size() > 1) {
            throw new RefusalException(Response.BAD_REQUEST, "fqdn: want one");
        }
        return names.stream().findFirst();
    }

    private static List<AddressRequest> addresses(Request request) {
        return parsed(request, "address", AddressRequest::parse);
    }

    private static <T> List<T> parsed(Request request, String field, Function<String, T> parser) {
        List<T> all = new ArrayList<>();
        for (String text : request.all(field)) {
            try {
                all.add(parser.apply(text));
            } catch (IllegalArgumentException e) {
                throw new RefusalException(Response.BAD_REQUEST, field + " " + e.getMessage());
            }
        }
        return all;
    }

    /** As scripts read it: addresses without their prefixes, in one line. */
    private static String text(List<Cidr> addresses) {
        return addresses.isEmpty()
                ? ""
                : addresses.stream()
                        .map(Cidr::addressText)
                        .collect(Collectors.joining(" ", "", "\n"));
    }

    private static CompletionStage<Response> answer(Supplier<String> work) {
        return answer(() -> Response.text(Response.OK, work.get()), "");
    }

    /**
     * On a thread of its own, which is interrupted when nobody waits any more.
     *
     * @param prefix goes before the reason if it is refused
     */
    public static CompletionStage<Response> answer(Supplier<Response> work, String prefix) {
        CompletableFuture<Response> answer = new CompletableFuture<>();
        Thread worker = Threads.unstarted("weave-attach", () -> run(work, prefix, answer));
        answer.whenComplete((_, _) -> {
            if (answer.isCancelled()) {
                worker.interrupt();
            }
        });
        worker.start();
        return answer;
    }

    private static void run(
            Supplier<Response> work, String prefix, CompletableFuture<Response> answer) {
        try {
            answer.complete(work.get());
        } catch (AttachException refused) {
            answer.complete(Response.refusal(status(refused), prefix + refused.getMessage()));
        } catch (RuntimeException | Error bug) {
            answer.completeExceptionally(bug);
        }
    }

    private static int status(AttachException refused) {
        return switch (refused.kind()) {
            case MISUSE -> Response.BAD_REQUEST;
            case NOT_FOUND -> Response.NOT_FOUND;
            case CONFLICT -> CONFLICT;
            case FAILED -> Response.INTERNAL_SERVER_ERROR;
        };
    }
}
