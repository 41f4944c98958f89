package weave.kernel.xfrm;

import static java.net.StandardProtocolFamily.INET;
import static java.net.StandardProtocolFamily.INET6;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.ProtocolFamily;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import weave.core.fastdp.EspException;
import weave.core.fastdp.EspKernel;
import weave.core.fastdp.EspPath;
import weave.linux.Errno;
import weave.linux.LinuxException;

/**
 * Encrypts VXLAN by the kernel's IPsec. For each connection there are a security association for
 * each direction, a policy for outgoing packets, and rules of the packet filter that drop packets
 * in clear. All associations and policies have the request id of the daemon, by which its successor
 * finds them.
 */
public final class XfrmTunnels implements EspKernel {
    private static final Logger LOG = System.getLogger("weaved.fastdp");

    /** The SPIs of the associations that are in the kernel for one connection. */
    private static final class Tunnel {
        final Set<Integer> inbound = new LinkedHashSet<>();
        final Set<Integer> outbound = new LinkedHashSet<>();
    }

    private final Xfrm xfrm;
    private final EspRules rules;
    private final int requestId;
    private final String trouble;
    private final Map<EspPath, Tunnel> tunnels = new LinkedHashMap<>();

    /** The associations and policies that were in the kernel when we began. */
    private List<SecurityAssociation> leftAssociations = List.of();

    private List<SecurityPolicy> leftPolicies = List.of();

    private volatile boolean carriesIpv6;

    private XfrmTunnels(Xfrm xfrm, EspRules rules, int requestId, String trouble) {
        this.xfrm = xfrm;
        this.rules = rules;
        this.requestId = requestId;
        this.trouble = trouble;
    }

    /**
     * Tries whether this kernel has all that is needed. If not, {@link #trouble} tells what it
     * lacks, and nothing is changed.
     *
     * @param requestId the request id of this daemon, see {@link #requestId(String)}
     */
    public static XfrmTunnels open(EspRules rules, int requestId) {
        Xfrm xfrm;
        try {
            xfrm = new Xfrm();
        } catch (LinuxException refused) {
            return new XfrmTunnels(null, rules, requestId, lacking("IPsec", refused));
        }
        try {
            probe(xfrm, requestId, InetAddress.ofLiteral("127.0.0.1"));
            XfrmTunnels opened = new XfrmTunnels(xfrm, rules, requestId, "");
            opened.leftAssociations = xfrm.associations(requestId);
            opened.leftPolicies = xfrm.policies(requestId);
            rules.set(INET, List.of());
            opened.enableIpv6();
            return opened;
        } catch (LinuxException refused) {
            xfrm.close();
            return new XfrmTunnels(null, rules, requestId, lacking("ESP", refused));
        } catch (EspException refused) {
            xfrm.close();
            return new XfrmTunnels(null, rules, requestId, refused.getMessage());
        }
    }

    /** IPv6 needs further kernel modules and programs, which IPv4 must not depend on. */
    private void enableIpv6() {
        try {
            probe(xfrm, requestId, InetAddress.ofLiteral("::1"));
            rules.set(INET6, List.of());
            carriesIpv6 = true;
        } catch (LinuxException | EspException refused) {
            LOG.log(Level.INFO, "encryption: no ESP over IPv6: " + refused.getMessage());
        }
    }

    private static String lacking(String what, LinuxException refused) {
        boolean isMissing =
                refused.errno() == Errno.EPROTONOSUPPORT
                        || refused.errno() == Errno.ENOSYS
                        || refused.errno() == Errno.ENOENT;
        String said = refused.getMessage();
        return isMissing
                ? "this kernel has no " + what + " to encrypt it (" + said + ")"
                : "cannot encrypt with " + what + " (" + said + ")";
    }

    /** Tries to make an association. It is one with ourselves, with a key that nobody uses. */
    private static void probe(Xfrm xfrm, int requestId, InetAddress loopback) {
        int spi = ThreadLocalRandom.current().nextInt(1 << 16, Integer.MAX_VALUE);
        SecurityAssociation probe = new SecurityAssociation(loopback, loopback, spi, requestId);
        xfrm.add(probe, new byte[SecurityAssociation.KEY_LENGTH]);
        xfrm.delete(probe);
    }

    /** Returns the request id of the daemon that has this bridge. */
    public static int requestId(String bridge) {
        return 'w' << 24 | 'd' << 16 | bridge.hashCode() & 0xFFFF;
    }

    /** Tells whether any process has left associations or policies with a request id. */
    public static boolean isLeft(int requestId) {
        try (Xfrm xfrm = new Xfrm()) {
            return !xfrm.policies(requestId).isEmpty() || !xfrm.associations(requestId).isEmpty();
        } catch (LinuxException refused) {
            return false; // What cannot be listed cannot have been made, either.
        }
    }

    /**
     * Removes the associations and policies that any process has made with a request id.
     *
     * @return how many
     */
    public static int remove(int requestId) {
        try (Xfrm xfrm = new Xfrm()) {
            int removed = 0;
            for (SecurityPolicy policy : xfrm.policies(requestId)) {
                removed += xfrm.delete(policy) ? 1 : 0;
            }
            for (SecurityAssociation association : xfrm.associations(requestId)) {
                removed += xfrm.delete(association) ? 1 : 0;
            }
            return removed;
        } catch (LinuxException refused) {
            if (refused.errno() == Errno.EPROTONOSUPPORT) {
                return 0; // A kernel without IPsec has no associations.
            }
            throw refused;
        }
    }

    @Override
    public String trouble() {
        return trouble;
    }

    @Override
    public boolean carriesIpv6() {
        return carriesIpv6;
    }

    @Override
    public boolean lacksRules(EspPath path) {
        return rules.trouble(family(path)).isPresent();
    }

    @Override
    public int receive(EspPath path, byte[] key) throws EspException {
        Tunnel tunnel = tunnels.computeIfAbsent(path, _ -> new Tunnel());
        Integer spi = null;
        boolean receives = false;
        try {
            spi = xfrm.allocateSpi(path.remoteIp(), path.localIp(), requestId);
            tunnel.inbound.add(spi);
            xfrm.update(inbound(path, spi), key, EspKernel.MARK);
            setRules(family(path));
            receives = true;
            return spi;
        } catch (LinuxException refused) {
            throw new EspException(refused.getMessage());
        } finally {
            if (!receives && tunnel.inbound.remove(spi)) {
                // A filter rule for this SPI may be left. It lets nothing in, and the next rules
                // come without it.
                delete(inbound(path, spi));
            }
        }
    }

    @Override
    public long arrived(EspPath path, int spi) throws EspException {
        try {
            return xfrm.arrived(inbound(path, spi));
        } catch (LinuxException refused) {
            throw new EspException(refused.getMessage());
        }
    }

    @Override
    public void stopReceiving(EspPath path, int spi) {
        Tunnel tunnel = tunnels.get(path);
        if (tunnel != null && tunnel.inbound.remove(spi)) {
            delete(inbound(path, spi));
            trySetRules(family(path));
        }
    }

    @Override
    public void send(EspPath path, int spi, byte[] key) throws EspException {
        Tunnel tunnel = tunnels.computeIfAbsent(path, _ -> new Tunnel());
        if (family(path) == INET6 && tunnel.inbound.isEmpty()) {
            // These rules were not tried at the start, and the tunnel must not open without them.
            setRules(INET6);
        }
        boolean sends = false;
        try {
            xfrm.add(outbound(path, spi), key);
            tunnel.outbound.add(spi);
            xfrm.replace(policy(path, spi));
            sends = true;
        } catch (LinuxException refused) {
            throw new EspException(refused.getMessage());
        } finally {
            if (!sends && tunnel.outbound.remove(spi)) {
                delete(outbound(path, spi));
            }
        }
    }

    @Override
    public void stopSending(EspPath path, int spi) {
        Tunnel tunnel = tunnels.get(path);
        if (tunnel != null && tunnel.outbound.remove(spi)) {
            delete(outbound(path, spi));
        }
    }

    @Override
    public void close(EspPath path) {
        Tunnel tunnel = tunnels.remove(path);
        if (tunnel == null) {
            return;
        }
        for (int spi : tunnel.outbound) {
            delete(policy(path, spi));
            delete(outbound(path, spi));
        }
        tunnel.inbound.forEach(spi -> delete(inbound(path, spi)));
        trySetRules(family(path));
    }

    @Override
    public List<EspPath> adopt(InetAddress remoteIp, int udpPort) {
        Set<EspPath> paths = new LinkedHashSet<>();
        List<SecurityAssociation> others = new ArrayList<>();
        for (SecurityAssociation left : leftAssociations) {
            boolean isInbound = left.source().equals(remoteIp);
            if (isInbound || left.destination().equals(remoteIp)) {
                InetAddress localIp = isInbound ? left.destination() : left.source();
                EspPath path = new EspPath(localIp, remoteIp, udpPort, 0);
                Tunnel tunnel = tunnels.computeIfAbsent(path, _ -> new Tunnel());
                (isInbound ? tunnel.inbound : tunnel.outbound).add(left.spi());
                paths.add(path);
            } else {
                others.add(left);
            }
        }
        leftAssociations = others;
        if (!paths.isEmpty()) {
            leftPolicies =
                    leftPolicies.stream()
                            .filter(left -> !left.destination().equals(remoteIp))
                            .toList();
            trySetRules(family(paths.iterator().next()));
        }
        return List.copyOf(paths);
    }

    @Override
    public void dropPredecessors() {
        leftPolicies.forEach(this::delete);
        leftAssociations.forEach(this::delete);
        leftPolicies = List.of();
        leftAssociations = List.of();
        rules.dropPredecessors();
    }

    @Override
    public void dropPredecessor(InetAddress remoteIp) {
        Predicate<SecurityPolicy> isItsPolicy = left -> left.destination().equals(remoteIp);
        Predicate<SecurityAssociation> isItsKey =
                left -> left.source().equals(remoteIp) || left.destination().equals(remoteIp);
        leftPolicies.stream().filter(isItsPolicy).forEach(this::delete);
        leftAssociations.stream().filter(isItsKey).forEach(this::delete);
        leftPolicies = leftPolicies.stream().filter(isItsPolicy.negate()).toList();
        leftAssociations = leftAssociations.stream().filter(isItsKey.negate()).toList();
    }

    @Override
    public void look() {
        rules.look();
    }

    private void setRules(ProtocolFamily family) throws EspException {
        rules.set(
                family,
                tunnels.keySet().stream()
                        .filter(path -> family(path) == family)
                        .map(this::flow)
                        .distinct()
                        .toList());
    }

    private static ProtocolFamily family(EspPath path) {
        return path.remoteIp() instanceof Inet4Address ? INET : INET6;
    }

    /** Returns the flow of all connections between the same two sockets. */
    private EspRules.Flow flow(EspPath like) {
        List<Integer> spis = new ArrayList<>();
        tunnels.forEach((path, tunnel) -> {
            if (path.localIp().equals(like.localIp())
                    && path.remoteIp().equals(like.remoteIp())
                    && path.udpPort() == like.udpPort()) {
                spis.addAll(tunnel.inbound);
            }
        });
        return new EspRules.Flow(like.localIp(), like.remoteIp(), like.udpPort(), spis);
    }

    private void trySetRules(ProtocolFamily family) {
        try {
            setRules(family);
        } catch (EspException refused) {
            LOG.log(Level.WARNING, "encryption: cannot remove the rules: " + refused.getMessage());
        }
    }

    private void delete(SecurityAssociation association) {
        try {
            xfrm.delete(association);
        } catch (LinuxException refused) {
            LOG.log(Level.WARNING, "encryption: " + refused.getMessage());
        }
    }

    private void delete(SecurityPolicy policy) {
        try {
            xfrm.delete(policy);
        } catch (LinuxException refused) {
            LOG.log(Level.WARNING, "encryption: " + refused.getMessage());
        }
    }

    private SecurityAssociation inbound(EspPath path, int spi) {
        return new SecurityAssociation(path.remoteIp(), path.localIp(), spi, requestId);
    }

    private SecurityAssociation outbound(EspPath path, int spi) {
        return new SecurityAssociation(path.localIp(), path.remoteIp(), spi, requestId);
    }

    private SecurityPolicy policy(EspPath path, int spi) {
        return new SecurityPolicy(path.localIp(), path.remoteIp(), EspKernel.MARK, spi, requestId);
    }

    /** Closes the netlink socket. Associations, policies and rules stay in the kernel. */
    @Override
    public void close() {
        if (xfrm != null) {
            xfrm.close();
        }
    }
}
