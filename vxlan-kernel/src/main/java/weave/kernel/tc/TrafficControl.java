package weave.kernel.tc;

import static weave.linux.netlink.NetlinkConstants.NETLINK_ROUTE;
import static weave.linux.netlink.NetlinkConstants.NLM_F_CREATE;
import static weave.linux.netlink.NetlinkConstants.NLM_F_EXCL;
import static weave.linux.netlink.RtnetlinkConstants.RTM_DELQDISC;
import static weave.linux.netlink.RtnetlinkConstants.RTM_DELTFILTER;
import static weave.linux.netlink.RtnetlinkConstants.RTM_GETQDISC;
import static weave.linux.netlink.RtnetlinkConstants.RTM_GETTFILTER;
import static weave.linux.netlink.RtnetlinkConstants.RTM_NEWQDISC;
import static weave.linux.netlink.RtnetlinkConstants.RTM_NEWTFILTER;
import static weave.linux.netlink.RtnetlinkConstants.TCA_CHAIN;
import static weave.linux.netlink.RtnetlinkConstants.TCA_KIND;
import static weave.linux.netlink.RtnetlinkConstants.TCA_OPTIONS;
import static weave.linux.netlink.TcConstants.TCA_BPF_FD;
import static weave.linux.netlink.TcConstants.TCA_BPF_FLAGS;
import static weave.linux.netlink.TcConstants.TCA_BPF_FLAG_ACT_DIRECT;
import static weave.linux.netlink.TcConstants.TCA_BPF_NAME;
import static weave.linux.netlink.TcConstants.TCM_IFINDEX_MAGIC_BLOCK;
import static weave.linux.netlink.TcConstants.TC_H_CLSACT;
import static weave.linux.socket.EthernetConstants.ETH_P_ALL;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import weave.kernel.link.Link;
import weave.kernel.netlink.NetlinkMessage;
import weave.kernel.netlink.NetlinkSocket;
import weave.kernel.netlink.RequestWriter;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.linux.bpf.BpfProgram;
import weave.linux.netlink.Tcmsg;

/**
 * Attaches BPF programs to the interfaces of the network namespace that the opening thread is in.
 * Interfaces may carry filters of others: those are never changed or removed, and neither is the
 * {@code clsact} that they need; only {@link #addClsactKeepingRedirect} moves one. All methods
 * throw a {@link LinuxException} if the kernel refuses. May be shared by threads.
 */
public final class TrafficControl implements AutoCloseable {
    private static final String CLSACT = "clsact";
    private static final String INGRESS = "ingress";

    /** The first priority that {@code tc} assigns by itself. */
    private static final int MOVED_FILTER_PRIORITY = 49152;

    private final NetlinkSocket socket = new NetlinkSocket(NETLINK_ROUTE);

    /**
     * Adds a {@code clsact}, without which an interface can have no filters. Returns false if there
     * was one.
     */
    public boolean addClsact(Link link) {
        try {
            socket.request("add clsact to " + link.name(), addClsact(link.index()));
            return true;
        } catch (LinuxException refused) {
            if (refused.errno() == Errno.EEXIST && hasClsact(link)) {
                return false;
            }
            throw refused;
        }
    }

    /**
     * Like {@link #addClsact}, but also replaces an {@code ingress} qdisc that is empty or has one
     * redirecting filter, as the CNI plugin {@code bandwidth} creates it. That filter moves to
     * priority 49,152 of the {@code clsact}.
     *
     * @throws LinuxException {@code EEXIST} if an {@code ingress} qdisc has other filters
     */
    public void addClsactKeepingRedirect(Link link) {
        try {
            addClsact(link);
        } catch (LinuxException refused) {
            if (refused.errno() != Errno.EEXIST) {
                throw refused;
            }
            replaceIngressQdisc(link);
        }
    }

    private void replaceIngressQdisc(Link link) {
        String operation = "replace the ingress qdisc of " + link.name() + " with clsact";
        List<NetlinkMessage> filters = ingressFilters(link);
        Optional<RedirectFilter> redirect = onlyRedirect(filters);
        if (!filters.isEmpty() && redirect.isEmpty()) {
            throw new LinuxException(
                    operation, Errno.EEXIST, "it has filters: move them to a clsact qdisc");
        }
        List<RequestWriter> requests = new ArrayList<>();
        requests.add(filterQdisc(RTM_DELQDISC, 0, link.index(), INGRESS));
        requests.add(addClsact(link.index()));
        redirect.ifPresent(filter -> requests.add(addRedirect(link.index(), filter)));
        // One system call, so that a process that is killed cannot lose the filter.
        socket.requestTogether(operation, requests.toArray(RequestWriter[]::new));
    }

    /** Whether an interface's only ingress filter is one that redirects packets. */
    public boolean hasIngressRedirect(Link link) {
        return onlyRedirect(ingressFilters(link)).isPresent();
    }

    private List<NetlinkMessage> ingressFilters(Link link) {
        return socket
                .dump("list filters of " + link.name(), listFilters(link.index(), Hook.INGRESS))
                .stream()
                .filter(RedirectFilter::isFilter)
                .toList();
    }

    private static Optional<RedirectFilter> onlyRedirect(List<NetlinkMessage> filters) {
        return filters.size() == 1 ? RedirectFilter.of(filters.getFirst()) : Optional.empty();
    }

    /**
     * Removes the {@code clsact} of an interface that has no filter any more. Returns false if it
     * still has one.
     */
    public boolean removeUnusedClsact(Link link) {
        if (!hasClsact(link)) {
            return true;
        }
        for (Hook hook : Hook.values()) {
            if (!filters(link, hook).isEmpty()) {
                return false;
            }
        }
        socket.request("remove clsact of " + link.name(), removeClsact(link.index()));
        return true;
    }

    /** The same of all interfaces, by their indexes. */
    public Map<Integer, List<Qdisc>> qdiscs() {
        return socket.dump("list qdiscs", listQdiscs(0)).stream()
                .map(Qdisc::of)
                .collect(Collectors.groupingBy(Qdisc::linkIndex));
    }

    /** The packets that qdiscs and their filters have dropped, by the indexes of the interfaces. */
    public Map<Integer, Long> drops() {
        return socket.dump("list qdiscs", listQdiscs(0)).stream()
                .collect(
                        Collectors.toMap(
                                one -> Qdisc.of(one).linkIndex(), Qdisc::drops, Long::sum));
    }

    /** Tells whether an interface has a {@code clsact}, and so can have filters. */
    public boolean hasClsact(Link link) {
        return qdiscs(link).stream().anyMatch(qdisc -> qdisc.kind().equals(CLSACT));
    }

    /** Lists the queueing disciplines of an interface, and its {@code clsact} if it has one. */
    public List<Qdisc> qdiscs(Link link) {
        // Some kernels list the disciplines of all interfaces, whichever was asked for.
        return socket.dump("list qdiscs of " + link.name(), listQdiscs(link.index())).stream()
                .map(Qdisc::of)
                .filter(qdisc -> qdisc.linkIndex() == link.index())
                .toList();
    }

    /**
     * Lists all filters of a hook, in the order in which they see packets. Those that the interface
     * shares with others are among them.
     */
    public List<Filter> filters(Link link, Hook hook) {
        return filters(link, listFilters(link.index(), hook));
    }

    /** The same of chain 0, where every packet starts; it meets other chains only by a jump. */
    public List<Filter> firstChain(Link link, Hook hook) {
        return filters(link, listFilters(link.index(), hook).putInt(TCA_CHAIN, 0));
    }

    private List<Filter> filters(Link link, RequestWriter request) {
        return socket.dump("list filters of " + link.name(), request).stream()
                .map(Filter::of)
                .filter(filter -> isAt(link, filter) && filter.handle() != 0)
                .toList();
    }

    private static boolean isAt(Link link, Filter filter) {
        return filter.linkIndex() == link.index() || filter.linkIndex() == TCM_IFINDEX_MAGIC_BLOCK;
    }

    /** Looks up the filter with this priority and handle, whoever made it. */
    public Optional<Filter> filter(Link link, Hook hook, int priority, int handle) {
        return filters(link, hook).stream()
                .filter(filter -> filter.priority() == priority && filter.handle() == handle)
                .findFirst();
    }

    /**
     * Attaches a program that sees all packets of a hook and decides what happens to them. It
     * replaces in one step the program that was attached with the same priority, handle and name.
     *
     * @param priority 1 to 65,535; the filter with the lowest priority sees a packet first
     * @param handle from 1; tells filters of one priority apart
     * @param name tells whose filter it is
     * @throws LinuxException {@code EEXIST} if somebody else has a filter with this priority and
     *     handle
     */
    public void setFilter(
            Link link, Hook hook, int priority, int handle, String name, BpfProgram program) {
        String operation = "attach " + program + " to " + hook + " of " + link.name();
        Optional<Filter> before = filter(link, hook, priority, handle);
        if (before.isPresent() && !isNamed(before.get(), name)) {
            String reason =
                    "priority "
                            + priority
                            + " is used by another program's filter: "
                            + before.get();
            throw new LinuxException(operation, Errno.EEXIST, reason);
        }
        int flags = before.isPresent() ? NLM_F_CREATE : NLM_F_CREATE | NLM_F_EXCL;
        socket.request(
                operation,
                setFilter(flags, link.index(), hook, priority, handle, name, program.fd()));
    }

    /**
     * Removes a filter of ours.
     *
     * @return false if there is no filter with this priority, handle and name
     */
    public boolean removeFilter(Link link, Hook hook, int priority, int handle, String name) {
        if (filter(link, hook, priority, handle).filter(f -> isNamed(f, name)).isEmpty()) {
            return false;
        }
        socket.request(
                "remove filter " + name + " of " + link.name(),
                removeFilter(link.index(), hook, priority, handle));
        return true;
    }

    @Override
    public void close() {
        socket.close();
    }

    static RequestWriter addClsact(int linkIndex) {
        return filterQdisc(RTM_NEWQDISC, NLM_F_CREATE | NLM_F_EXCL, linkIndex, CLSACT);
    }

    static RequestWriter removeClsact(int linkIndex) {
        return filterQdisc(RTM_DELQDISC, 0, linkIndex, CLSACT);
    }

    static RequestWriter listQdiscs(int linkIndex) {
        return about(RTM_GETQDISC, 0, linkIndex, 0, 0, 0);
    }

    static RequestWriter listFilters(int linkIndex, Hook hook) {
        return about(RTM_GETTFILTER, 0, linkIndex, 0, hook.parent, 0);
    }

    static RequestWriter setFilter(
            int flags,
            int linkIndex,
            Hook hook,
            int priority,
            int handle,
            String name,
            int programFd) {
        return about(RTM_NEWTFILTER, flags, linkIndex, handle, hook.parent, info(priority))
                .putString(TCA_KIND, Filter.BPF)
                .putNested(
                        TCA_OPTIONS,
                        options ->
                                options.putInt(TCA_BPF_FD, programFd)
                                        .putString(TCA_BPF_NAME, name)
                                        .putInt(TCA_BPF_FLAGS, TCA_BPF_FLAG_ACT_DIRECT));
    }

    static RequestWriter removeFilter(int linkIndex, Hook hook, int priority, int handle) {
        return about(RTM_DELTFILTER, 0, linkIndex, handle, hook.parent, info(priority))
                .putString(TCA_KIND, Filter.BPF);
    }

    private static boolean isNamed(Filter filter, String name) {
        return filter.kind().equals(Filter.BPF) && filter.name().equals(name);
    }

    private static RequestWriter addRedirect(int linkIndex, RedirectFilter filter) {
        int info = filter.info(MOVED_FILTER_PRIORITY);
        int flags = NLM_F_CREATE | NLM_F_EXCL;
        return filter.appendTo(
                about(RTM_NEWTFILTER, flags, linkIndex, 0, Hook.INGRESS.parent, info));
    }

    /** {@code clsact} and {@code ingress} have the same handle and parent. */
    private static RequestWriter filterQdisc(int type, int flags, int linkIndex, String kind) {
        int upperHalf = (int) TC_H_CLSACT & 0xFFFF_0000;
        return about(type, flags, linkIndex, upperHalf, (int) TC_H_CLSACT, 0)
                .putString(TCA_KIND, kind);
    }

    private static int info(int priority) {
        return priority << Short.SIZE | Short.toUnsignedInt(Short.reverseBytes((short) ETH_P_ALL));
    }

    private static RequestWriter about(
            int type, int flags, int linkIndex, int handle, int parent, int info) {
        RequestWriter request = new RequestWriter(type, flags);
        long body = request.body(Tcmsg.SIZE);
        Tcmsg.tcm_ifindex(request.memory(), body, linkIndex);
        Tcmsg.tcm_handle(request.memory(), body, handle);
        Tcmsg.tcm_parent(request.memory(), body, parent);
        Tcmsg.tcm_info(request.memory(), body, info);
        return request;
    }
}
