package weave.gossip.mesh;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/** Finds out where hosts are that were given by name. */
interface HostNames {
    /**
     * Looks a name up. {@code answer} is called on the control loop, never from inside this call.
     */
    void lookUp(String host, Consumer<Answer> answer);

    /** Asks as every program of this host does, each time on a thread of its own. */
    static HostNames ofSystem(ControlLoop loop, InetAddress source) {
        return (host, answer) ->
                Thread.ofVirtual()
                        .name("mesh-resolver")
                        .start(() -> {
                            Answer found = ask(host, source);
                            loop.execute(() -> answer.accept(found));
                        });
    }

    /** Looks a name up, which may take long. */
    static Answer ask(String host, InetAddress source) {
        try {
            List<InetAddress> all = List.of(InetAddress.getAllByName(host));
            List<InetAddress> usable = UnderlayRoutes.preferred(source, all);
            return usable.isEmpty()
                    ? new Answer(List.of(), "it has only a link-local IPv6 address")
                    : new Answer(usable, "");
        } catch (UnknownHostException e) {
            String message = String.valueOf(e.getMessage());
            return new Answer(
                    List.of(),
                    message.contains("Temporary failure")
                            ? "no response from the DNS server"
                            : "no such host");
        }
    }

    /**
     * What a look-up brought.
     *
     * @param addresses in the order of the answer; none if there is a {@code trouble}
     * @param trouble why there is no address; empty if there is one
     */
    record Answer(List<InetAddress> addresses, String trouble) {
        public Answer {
            addresses = List.copyOf(addresses);
        }

        static Answer of(InetAddress... addresses) {
            return new Answer(Arrays.asList(addresses), "");
        }
    }
}
