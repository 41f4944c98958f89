package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.NetworkNamespace.Result;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** {@code weave join} with real daemons. */
@Privileged
class JoinIT {
    @RegisterExtension final Lab lab = Lab.sleeve();

    @Test
    void shouldJoinFromBehindNatAndFindAMemberWhenTheIssuerIsOffAndTheStateIsLost()
            throws IOException {
        Host issuer = lab.host("issuer");
        Host second = lab.host("second");
        Host inside = lab.host("inside");
        Host router = lab.host("router");
        lab.network(Lab.ETHERNET_MTU, issuer, second, router);
        behindNat(inside, router.namespace());
        Stream.of(issuer, second, inside).forEach(host -> host.launch("--name=" + host.peerName()));
        Stream.of(issuer, second, inside).forEach(Host::awaitAnswers);
        issuer.weave("expose").orFail();
        second.weave("expose").orFail();
        String token =
                invite(
                        issuer,
                        "--reusable",
                        "--address=nowhere.invalid",
                        "--address=" + issuer.address());

        assertRefused(weave(second, "join", token), "run `weave hide`");
        second.weave("hide").orFail();
        assertJoined(weave(second, "join", token));
        Path file =
                Files.writeString(
                        inside.folder().resolve("token"),
                        "weave join " + token + "\r\n",
                        StandardCharsets.UTF_16);
        assertJoined(weave(inside, "join", "--token-file=" + file));
        inside.awaitConnectedTo(issuer, second);
        awaitRemembered(inside, second);

        Stream.of(issuer, second, inside).forEach(Host::kill);
        Files.delete(inside.folder().resolve("weavestate.db"));
        second.start();
        inside.start();

        inside.awaitConnectedTo(second);
        assertTrue(inside.get("/status/targets").contains(issuer.address()));
        for (Host host : List.of(issuer, second, inside)) {
            assertFalse(String.join("\n", host.log()).contains(token.substring(40, 80)));
            assertFalse(String.join("\n", host.log()).contains("IPAM conflict"));
        }
    }

    @Test
    @Soak
    void shouldKeepTheTokenWhenTheHostConflictsOrTheIdentityCannotBeStored() throws IOException {
        Host issuer = lab.host("issuer");
        Host joiner = lab.host("joiner");
        Host open = lab.host("open");
        lab.network(Lab.ETHERNET_MTU, issuer, joiner, open);
        issuer.start("--ipv6-prefix=fd00:1::/64");
        String token = invite(issuer);
        for (String flag : List.of("--ipalloc-range=10.64.0.0/16", "--ipv6-prefix=fd00:2::/64")) {
            joiner.start(flag);
            assertRefused(weave(joiner, "join", token), "the network has " + flag.split("=", 2)[0]);
            joiner.terminate();
        }
        joiner.start();
        open.start(joiner.address());
        joiner.awaitConnectedTo(open);
        assertRefused(weave(joiner, "join", token), "--encryption-transition");
        open.terminate();

        Path obstacle = Files.createDirectories(joiner.folder().resolve("weaveidentity.new/full"));
        assertRefused(weave(joiner, "join", token), "repeat the command");
        Files.delete(obstacle);
        joiner.kill();
        joiner.launch("--name=" + joiner.peerName());
        assertJoined(weave(joiner, "join", token));

        assertTrue(weave(joiner, "join", token).orFail().startsWith("Already a member"));
        assertTrue(weave(issuer, "join", token).orFail().startsWith("Already a member"));
        open.start();
        assertRefused(weave(open, "join", token), "has been used");
        issuer.terminate();
        assertRefused(weave(open, "join", token), "connection refused");
        assertTrue(weave(joiner, "join", token).orFail().startsWith("Already a member"));
        joiner.weave("expose").orFail();
    }

    @Test
    @Soak
    void shouldJoinAgainWithItsContainersWhenRevoked() {
        Host issuer = lab.host("issuer");
        Host joiner = lab.host("joiner");
        Host other = lab.host("other");
        lab.network(Lab.ETHERNET_MTU, issuer, joiner, other);
        issuer.start("--password=long-enough-for-a-test");
        joiner.start("--password=long-enough-for-a-test", issuer.address());
        other.start();
        joiner.awaitConnectedTo(issuer);
        Container left = lab.attached(issuer);
        Container right = lab.attached(joiner);
        String first = invite(issuer);
        assertJoined(weave(joiner, "join", first));
        right.awaitReaches(left, Host.SOON);
        assertRefused(weave(joiner, "join", invite(other)), "with --replace");

        weave(issuer, "revoke", "joiner").orFail();
        right.awaitCutOffFrom(left, Host.SOON);
        assertRefused(weave(joiner, "join", first), "has been used");
        assertJoined(weave(joiner, "join", invite(issuer)));

        right.awaitReaches(left, Host.SOON);
        // A founder without other members may leave its network.
        assertJoined(weave(other, "join", invite(issuer)));
    }

    @Test
    @Soak
    void shouldTakeTheAddressThatAnswersWhenOthersAreSilent() {
        Host issuer = lab.host("issuer", Lab.Stack.IPV6);
        Host joiner = lab.host("joiner", Lab.Stack.IPV6);
        lab.network(Lab.ETHERNET_MTU, issuer, joiner);
        issuer.start("--port=7000");
        joiner.start();
        String unused = issuer.ipv6Address().replaceFirst("[0-9a-f]+$", "dead");
        String token = invite(issuer, "--address=" + unused, "--address=" + issuer.ipv6Address());

        String pipe = "echo 'weave join %s' | fold -w 30 | %s join -".formatted(token, Host.WEAVE);
        assertJoined(joiner.run(List.of("sh", "-c", pipe)));

        joiner.awaitConnectedTo(issuer);
    }

    @Test
    @Soak
    void shouldJoinWhenACloneHasTakenAnotherName() throws IOException {
        Host issuer = lab.host("issuer");
        Host original = lab.host("original");
        Host clone = lab.host("clone");
        lab.network(Lab.ETHERNET_MTU, issuer, original, clone);
        issuer.start();
        original.start();
        String token = invite(issuer, "--reusable");
        assertJoined(weave(original, "join", token));
        for (String file : List.of("weaveidentity", "weavestate.db")) {
            Files.copy(
                    original.folder().resolve(file),
                    clone.folder().resolve(file),
                    StandardCopyOption.COPY_ATTRIBUTES);
        }
        clone.launch("--name=" + original.peerName());
        clone.awaitLog(".*peer names collision.*", Host.SOON);
        assertRefused(weave(clone, "join", token), "on the clone");
        clone.terminate();
        clone.namespace().ip("link del weave");

        String flags =
                "--name=%s --db-prefix=%s"
                        .formatted(clone.peerName(), clone.folder().resolve("weave"));
        Path conf = Files.writeString(clone.folder().resolve("conf"), flags);
        assertRefused(
                clone.run(List.of("env", "WEAVE_CONFIG=" + conf, Host.WEAVE, "join", token)),
                "weaved can start again");
        clone.start();
        assertTrue(clone.get("/status").contains("repeat `weave join` here"));
        assertJoined(weave(clone, "join", token));

        clone.awaitConnectedTo(issuer, original);
        Files.delete(clone.folder().resolve("weaveidentity"));
        assertRefused(weave(clone, "join", token), "if this host has lost its key");
        weave(issuer, "revoke", "clone").orFail();
        assertJoined(weave(clone, "join", token));
        weave(issuer, "revoke", "clone").orFail();
        assertTrue(weave(issuer, "revoke", "clone").orFail().contains("revoked already"));
    }

    @Test
    @Soak
    void shouldAdmitOneAndKeepTheOtherTokenWhenTwoHostsBringRingsAtOnce() {
        Host issuer = lab.host("issuer");
        List<Host> joiners = List.of(lab.host("second"), lab.host("third"));
        lab.network(Lab.ETHERNET_MTU, issuer, joiners.getFirst(), joiners.getLast());
        issuer.start();
        Map<Host, String> tokens = new LinkedHashMap<>();
        for (Host host : joiners) {
            host.start();
            host.weave("expose").orFail();
            tokens.put(host, invite(issuer));
        }
        Map<Host, CompletableFuture<Result>> results = new LinkedHashMap<>();
        tokens.forEach((host, token) ->
                results.put(
                        host,
                        CompletableFuture.supplyAsync(
                                () -> weave(host, "join", token), Thread::startVirtualThread)));
        List<Host> refused =
                joiners.stream().filter(it -> results.get(it).join().exit() != 0).toList();
        assertEquals(1, refused.size());
        Host late = refused.getFirst();
        assertRefused(results.get(late).join(), "run `weave hide`");
        late.weave("hide").orFail();
        assertJoined(weave(late, "join", tokens.get(late)));
        assertTrue(issuer.weave("ipam", "check").orFail().startsWith("ok: 3 peer"));
    }

    @Test
    @Soak
    void shouldJoinWhenNewHostsHaveFoundEachOtherByAPeerSource() throws IOException {
        Host issuer = lab.host("issuer");
        Host second = lab.host("second");
        Host third = lab.host("third");
        lab.network(Lab.ETHERNET_MTU, issuer, second, third);
        issuer.start();
        String token = invite(issuer, "--reusable");
        Path list =
                Files.writeString(
                        issuer.folder().resolve("list"), second.address() + " " + third.address());
        Stream.of(second, third)
                .forEach(host -> host.start("--peers-file=" + list, "--ipalloc-init=observer"));
        second.awaitConnectedTo(third);
        Stream.of(second, third).forEach(host -> assertJoined(weave(host, "join", token)));
        second.awaitConnectedTo(issuer, third);
    }

    @Test
    @Soak
    void shouldKeepItsContainersWhenItReplacesANetworkThatHasLostItsAdministrator() {
        Host lost = lab.host("lost");
        Host second = lab.host("second");
        Host third = lab.host("third");
        lab.network(Lab.ETHERNET_MTU, lost, second, third);
        Stream.of(lost, second, third).forEach(host -> host.start("--restrict-rmpeer"));
        String token = invite(lost, "--reusable");
        Stream.of(second, third).forEach(host -> assertJoined(weave(host, "join", token)));
        Container left = lab.attached(second);
        Container right = lab.attached(third);
        lost.terminate();
        assertRefused(weave(third, "rmpeer", "lost"), "add --force");
        String next = invite(second, "--new-network");
        assertRefused(weave(third, "join", next), "with --replace");
        assertJoined(weave(third, "join", "--replace", next));
        right.awaitReaches(left, Host.SOON);
        assertFalse(weave(third, "rmpeer", "--force", "lost").orFail().startsWith("0 IPs"));
    }

    @Test
    @Soak
    void shouldJoinAgainWhenAnEphemeralHostReturnsAfterItHasExpired() {
        Host issuer = lab.host("issuer");
        Host instance = lab.host("instance");
        lab.network(Lab.ETHERNET_MTU, issuer, instance);
        Stream.of(issuer, instance).forEach(Host::start);
        String token = invite(issuer, "--reusable", "--ephemeral=10s");
        assertJoined(weave(instance, "join", token));
        instance.kill();
        Await.until(
                "the instance has expired",
                Duration.ofMinutes(2),
                () -> !weave(issuer, "members").orFail().contains("instance"));
        assertFalse(issuer.get("/status/ipam").contains("instance"));
        instance.start();
        weave(instance, "join", token).orFail();
        instance.awaitConnectedTo(issuer);
        instance.weave("expose").orFail();
        assertTrue(issuer.weave("ipam", "check").orFail().startsWith("ok: 2 peer"));
    }

    private static void behindNat(Host inside, NetworkNamespace router) {
        inside.plug(router, "lan", "10.98.0.2", Lab.ETHERNET_MTU);
        router.ip("addr add 10.98.0.1/24 dev lan");
        router.run("sysctl", "-qw", "net.ipv4.ip_forward=1").orFail();
        router.run("sh", "-c", "iptables -t nat -A POSTROUTING ! -o lan -j MASQUERADE").orFail();
        inside.namespace().ip("route add default via 10.98.0.1");
    }

    private static void awaitRemembered(Host host, Host member) {
        Path state = host.folder().resolve("weaveidentity.peers");
        Await.until(
                host.nickname() + " has saved the address of " + member.nickname(),
                Host.SOON,
                () ->
                        host.namespace()
                                        .run("grep", "-aqF", member.address(), state.toString())
                                        .exit()
                                == 0);
    }

    private static String invite(Host host, String... options) {
        String[] arguments =
                Stream.concat(Stream.of("invite"), Stream.of(options)).toArray(String[]::new);
        String line = weave(host, arguments).orFail().strip();
        return line.substring(line.lastIndexOf(' ') + 1);
    }

    /** With the host's own /run, in which its socket is. */
    private static Result weave(Host host, String... arguments) {
        return host.run(Stream.concat(Stream.of(Host.WEAVE), Stream.of(arguments)).toList());
    }

    private static void assertJoined(Result result) {
        assertTrue(result.orFail().startsWith("Joined network "), result::toString);
    }

    private static void assertRefused(Result result, String remedy) {
        assertEquals(1, result.exit(), result::toString);
        assertTrue(result.stderr().lines().toList().getLast().contains(remedy), result::toString);
    }
}
