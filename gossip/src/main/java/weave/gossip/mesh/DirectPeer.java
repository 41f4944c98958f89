package weave.gossip.mesh;

import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import weave.core.peer.PeerName;

/**
 * A peer that we were told to connect to: what somebody wrote, and the address that this means at
 * present. A name may mean another one later, or none. On the control loop only.
 */
final class DirectPeer {
    private final String given;
    private final String host;
    private final int port;
    private final boolean isNamed;
    private final Set<InetAddress> ourOwn = new HashSet<>();
    private List<InetAddress> choices = List.of();
    private InetAddress address;
    private String trouble = "";
    private boolean isAsked;
    private boolean isAnswered;
    private long answeredNanos;
    private boolean isTried;
    private PeerName name = PeerName.NONE;

    /**
     * A peer whose address is known.
     *
     * @param given the text by which it was given
     * @param port 0 if none was given; then it is the same as ours
     */
    DirectPeer(String given, InetAddress address, int port) {
        this(PeerText.parse(given).orElse(new PeerText(given, AddressText.of(address), port)));
        this.address = address;
        this.choices = List.of(address);
    }

    /** A peer that may have to be looked up. */
    DirectPeer(PeerText text) {
        this.given = text.given();
        this.host = text.host();
        this.port = text.port();
        this.isNamed = text.literal().isEmpty();
        text.literal()
                .ifPresent(literal -> {
                    address = literal;
                    choices = List.of(literal);
                });
    }

    String given() {
        return given;
    }

    /** The name or the address, without a port. */
    String host() {
        return host;
    }

    /** 0 if none was given. */
    int port() {
        return port;
    }

    /** Where the peer is at present; {@code null} while that is unknown. */
    InetAddress address() {
        return address;
    }

    /** Whether the address is that of a name, and may become another. */
    boolean isNamed() {
        return isNamed;
    }

    /** Why the address is unknown; empty if it is not, or has not been asked for. */
    String trouble() {
        return address == null ? trouble : "";
    }

    /** The same as a sentence. */
    String whyLost() {
        return "cannot look up " + host + ": " + trouble;
    }

    /** The key of the peer's target, {@code ip:port}; {@code name:port} while it is nowhere. */
    String target(int defaultPort) {
        int used = port == 0 ? defaultPort : port;
        return address == null ? host + ":" + used : AddressText.of(address, used);
    }

    /** Whether every address that the text means leads to this host itself. */
    boolean isOurselves() {
        return !ourOwn.isEmpty() && ourOwn.containsAll(choices);
    }

    /** Notes that we met ourselves at the present address; a name may have others. */
    void metOurselves() {
        ourOwn.add(address);
        choose();
    }

    /** Notes that nobody could be reached at the present address. */
    void failed() {
        isTried = true;
    }

    /** Notes who is at the present address. */
    void connected(PeerName peer) {
        isTried = false;
        name = peer;
    }

    /** Who was there last; {@link PeerName#NONE} if nobody was. */
    PeerName name() {
        return name;
    }

    /**
     * Whether a connection is one to this peer. Who has come to us shows another port than that at
     * which it listens.
     */
    boolean isAtEndOf(MeshLink link, int defaultPort) {
        return link.isToTarget()
                ? link.remoteAddress().equals(target(defaultPort))
                : port == 0
                        && address != null
                        && AddressText.hostOf(link.remoteAddress()).equals(AddressText.of(address));
    }

    /** Whether the address is worth asking for: it is a name's, and older than {@code ageNanos}. */
    boolean isOlderThan(long ageNanos, long nowNanos) {
        return isNamed && !isAsked && (!isAnswered || nowNanos - answeredNanos >= ageNanos);
    }

    /** When the present address was found, by the loop's clock. */
    long answeredNanos() {
        return answeredNanos;
    }

    /** Whether an answer is under way. */
    boolean isAsked() {
        return isAsked;
    }

    void asked() {
        isAsked = true;
    }

    /**
     * Takes an answer. One without an address changes nothing where there was one: nameservers are
     * away more often than hosts move.
     */
    void answered(HostNames.Answer answer, long nowNanos) {
        isAsked = false;
        isAnswered = true;
        answeredNanos = nowNanos;
        trouble = answer.trouble();
        if (!answer.addresses().isEmpty()) {
            choices = answer.addresses();
            choose();
        }
    }

    /**
     * Keeps the address as long as it is one of the peer's and nothing speaks against it, as
     * nameservers give several in any order; else takes the one after it.
     */
    private void choose() {
        List<InetAddress> others =
                choices.stream().filter(choice -> !ourOwn.contains(choice)).toList();
        int present = others.indexOf(address);
        if (others.isEmpty() || present >= 0 && !isTried) {
            return;
        }
        address = others.get((present + 1) % others.size());
        isTried = false;
    }

    /** Whether {@code text} means this peer, by its name or by its address. */
    boolean isMeant(String text, int defaultPort) {
        if (text.equals(given)) {
            return true;
        }
        Optional<PeerText> meant = PeerText.parse(text);
        if (meant.isEmpty()) {
            return false;
        }
        boolean samePort = meant.get().portOr(defaultPort) == (port == 0 ? defaultPort : port);
        boolean sameName = meant.get().host().equalsIgnoreCase(host);
        boolean sameAddress = meant.get().literal().filter(a -> a.equals(address)).isPresent();
        return samePort && (sameName || sameAddress);
    }
}
