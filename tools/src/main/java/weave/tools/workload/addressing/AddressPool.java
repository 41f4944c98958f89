package weave.tools.workload.addressing;

import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.HostInventory;
import weave.gossip.ipam.Ipv6Mapping;
import weave.tools.workload.addressing.AddressRequest.Given;
import weave.tools.workload.addressing.AddressRequest.InDefaultSubnet;
import weave.tools.workload.addressing.AddressRequest.InSubnet;
import weave.tools.workload.addressing.AddressRequest.Present;
import weave.tools.workload.addressing.AttachException.Kind;

/**
 * Who hands out addresses; {@code ident} is the id of a container. Calls wait until they are
 * answered; refusals are {@link AttachException}s.
 *
 * <p>The pool files IPv4 addresses. A mapped IPv6 address or subnet in an argument stands for its
 * {@linkplain AddressTwins twin}.
 */
public interface AddressPool {
    /** The host's own addresses go by this name. */
    String EXPOSE = HostInventory.HOST;

    /**
     * Docker does not say for whom it wants an address: each goes under this, and itself behind it.
     */
    String DOCKER = "docker:";

    /**
     * A free address of a subnet; the same again for one who has one there.
     *
     * @param subnet empty for the default one
     */
    Cidr allocate(String ident, Optional<Cidr> subnet);

    /**
     * Takes note that an address is in use, if it is one of those that are handed out.
     *
     * @throws AttachException if somebody else has it
     */
    void claim(String ident, Cidr address);

    /**
     * Claims a saved address before it is configured again. Unlike {@link #claim}, this waits for a
     * ring and for the address's owner: the state may be stale, or a copy of another host's.
     *
     * @throws AttachException if another holder has it, or its owner is unreachable
     */
    default void restore(String ident, Cidr address) {
        claim(ident, address);
    }

    /**
     * Files an address that is on an interface already. That does not wait for the disk or for
     * peers, and never fails: a clash becomes a finding.
     */
    void adopt(String ident, Cidr address);

    /**
     * What one has in a subnet.
     *
     * @param subnet empty for the default one
     */
    List<Cidr> within(String ident, Optional<Cidr> subnet);

    /** All that one has, as IPv4 addresses. */
    List<Cidr> all(String ident);

    /** Files an address that stays in use under another ident; nothing if it is none of its own. */
    void handOver(String from, String to, Cidr address);

    /** Takes an address back; nothing if it is none of its own. */
    void free(String ident, InetAddress address);

    /** Somebody runs, perhaps again. */
    void started(String ident);

    /** Somebody has ended, and may come back; if not, its addresses are taken back in a while. */
    void died(String ident);

    /** Somebody is gone for good: its addresses are taken back at once. */
    void destroyed(String ident);

    /** Who has addresses and may end. */
    Set<String> containers();

    /** The same for somebody who does not wait longer than that, and then is told for what. */
    default AddressPool within(Duration patience) {
        return this;
    }

    /** The range in use, which may not be the configured one; empty if nothing is allocated. */
    default Optional<Cidr> range() {
        return Optional.empty();
    }

    /** The default subnet that goes with {@link #range}. */
    default Optional<Cidr> defaultSubnet() {
        return Optional.empty();
    }

    /** The settings for IPv6. */
    default Ipv6Settings ipv6() {
        return Ipv6Settings.NONE;
    }

    /** The IPv6 twins of the {@link #range}; empty without a prefix. */
    default Optional<Ipv6Mapping> mapping() {
        return range().flatMap(ipv6()::mapping);
    }

    /** Translates by the current {@link #mapping}. */
    default AddressTwins twins() {
        return range().map(ipv6()::twins).orElse(AddressTwins.NONE);
    }

    /** Whether one of an ident's addresses, or its twin, is among these. */
    default boolean hasAny(String ident, Set<InetAddress> addresses) {
        return twins().both(all(ident)).stream().map(Cidr::address).anyMatch(addresses::contains);
    }

    /** The range that was replaced at this start. Waits for the decision, 10 s at most. */
    default Optional<Cidr> formerRange() {
        return Optional.empty();
    }

    /** The networks whose addresses only this host hands out. */
    default List<Cidr> own() {
        return List.of();
    }

    /** Why nobody can be given an address now, in one line; empty if somebody may. May wait. */
    default Optional<String> trouble() {
        return Optional.empty();
    }

    /**
     * Begins to hand out, or to take note of, what is asked for. Other work can be done before the
     * result is asked for, which waits; {@link #destroyed} calls it off.
     */
    default Supplier<Cidr> begin(String ident, AddressRequest request) {
        return switch (request) {
            case InDefaultSubnet _ -> beginAllocation(ident, Optional.empty());
            case InSubnet in -> beginAllocation(ident, Optional.of(in.subnet()));
            case Given given ->
                    () -> {
                        claim(ident, given.cidr());
                        return given.cidr();
                    };
            case Present present ->
                    throw new AttachException(
                            Kind.MISUSE,
                            present.address().getHostAddress()
                                    + ": want <address>/<prefix length>");
        };
    }

    /** Begins what {@link #allocate} does. */
    default Supplier<Cidr> beginAllocation(String ident, Optional<Cidr> subnet) {
        return () -> allocate(ident, subnet);
    }

    /** What was asked for: handed out, or taken note of. */
    default Cidr grant(String ident, AddressRequest request) {
        return begin(ident, request).get();
    }

    /** What was handed out for such a request. */
    default List<Cidr> lookup(String ident, AddressRequest request) {
        return switch (request) {
            case InDefaultSubnet _ -> within(ident, Optional.empty());
            case InSubnet in -> within(ident, Optional.of(in.subnet()));
            case Given given -> List.of(given.cidr());
            case Present present -> present.among(all(ident));
        };
    }

    /** Nobody hands out addresses: each has to be given. */
    static AddressPool none() {
        return new AddressPool() {
            @Override
            public Cidr allocate(String ident, Optional<Cidr> subnet) {
                throw disabled();
            }

            @Override
            public void claim(String ident, Cidr address) {}

            @Override
            public void adopt(String ident, Cidr address) {}

            @Override
            public List<Cidr> within(String ident, Optional<Cidr> subnet) {
                throw disabled();
            }

            @Override
            public List<Cidr> all(String ident) {
                return List.of();
            }

            @Override
            public void handOver(String from, String to, Cidr address) {}

            @Override
            public void free(String ident, InetAddress address) {}

            @Override
            public void started(String ident) {}

            @Override
            public void died(String ident) {}

            @Override
            public void destroyed(String ident) {}

            @Override
            public Set<String> containers() {
                return Set.of();
            }

            private AttachException disabled() {
                return new AttachException(
                        Kind.MISUSE,
                        "IP address allocation must be enabled to use 'net:': give an address, like"
                                + " 10.32.0.1/12");
            }
        };
    }
}
