package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace.Result;
import weave.testkit.Privileged;
import weave.testkit.Released;
import weave.testkit.Soak;
import weave.tools.policy.Texts;
import weave.tools.policy.file.PolicyFile;

/** The network's policy and host groups, with real daemons. */
@Privileged
class MembersPolicyIT {
    private static final String FLAG = "--network-policy";
    private static final String HANDOVER = "--handover";
    private static final int PORT = 8080;
    private static final String ONLY_WEB = allowing("{hostGroups: [web]}");
    private static final String ANY_HOST = allowing("{}");

    @RegisterExtension final Lab lab = Lab.sleeve();

    private static String allowing(String peers) {
        String rules = "ingress: [{from: [{podSelector: " + peers + "}]}]";
        return Texts.file("default", "db", "{podSelector: {hostGroups: [data]}, " + rules + "}");
    }

    @Test
    void shouldEnforceByGroupWhenAnAdministratorAppliesAndRollsBack() throws Exception {
        Host admin = lab.host("admin");
        Host db = lab.host("db");
        Host web = lab.host("web");
        lab.network(Lab.ETHERNET_MTU, admin, db, web);
        admin.start();
        db.start(FLAG);
        web.start("--policy=" + file("# A copy.\n" + ONLY_WEB));
        assertRefused("not a member", admin.weave("policy", "apply", file(ONLY_WEB)));
        join(db, admin, "--group=data");
        join(web, admin, "--group=web", "--admin");
        assertAttachesNothing(db);

        assertRefused("not an administrator", db.weave("policy", "apply", file(ONLY_WEB)));
        String faulty = allowing("{hostGroups: []}");
        assertRefused("line 5: .*hostGroups", admin.weave("policy", "apply", file(faulty)));
        assertRefused("no valid policy", admin.weave("policy", "rollback"));
        assertFound("^Applied version 1 ", apply(admin, ONLY_WEB));
        assertFound("^Version 1 has this content already", apply(admin, ONLY_WEB));
        awaitStatus(
                admin, "admin +1 +- +does not enforce\ndb +1 +1 +up to date\nweb +1 +file .*same");

        try (Container server = Container.attached(db, 1);
                Container client = Container.attached(web, 2);
                Container stranger = Container.attached(admin, 3);
                ServerSocketChannel _ = PolicyIT.listen(server, PORT)) {
            awaitConnects(client, server, true);
            assertFalse(PolicyIT.connects(stranger, server, PORT));
            assertFound(
                    "(?s): passes.*is in group web",
                    db.weave("policy", "explain", client.ip(), server.ip(), "8080").orFail());

            db.terminate();
            assertFound("^Applied version 2 ", apply(admin, ANY_HOST));
            awaitStatus(admin, "db +\\? +\\? +unreachable.*\nweb +2 +file .*differs");
            db.start(FLAG);
            awaitConnects(stranger, server, true);

            assertFound("version 3 .* of version 1", web.weave("policy", "rollback").orFail());
            awaitConnects(stranger, server, false);
            assertEquals(ONLY_WEB, db.weave("policy", "show").orFail());
            assertEquals(ANY_HOST, db.weave("policy", "show", "2").orFail());
            assertRefused("version 9 is not kept", web.weave("policy", "rollback", "9"));

            voidAdministrator(admin, "web");
            awaitStatus(db, "db +- +3 +enforces an invalid version");
            assertFound("NetworkPolicyStale", db.get("/status"));
            assertAttachesNothing(db);
            assertFalse(PolicyIT.connects(stranger, server, PORT));
            assertFound("^Applied version 4 ", apply(admin, ANY_HOST));
            awaitConnects(stranger, server, true);
        }
    }

    @Soak
    @Test
    void shouldKeepTheRulesWhenDaemonsLoseTheirFiles() throws Exception {
        Host admin = lab.host("admin");
        Host db = lab.host("db").keepMounts();
        lab.cable(admin, db);
        admin.start();
        db.start(HANDOVER);
        join(db, admin, "--group=data");
        try (Container server = Container.attached(db, 1);
                Container friend = Container.attached(db, 2);
                Container stranger = Container.attached(admin, 3);
                ServerSocketChannel _ = PolicyIT.listen(server, PORT)) {
            db.handOver(HANDOVER, FLAG);
            assertFalse(PolicyIT.connects(friend, server, PORT));
            apply(admin, allowing("{hostGroups: [data]}"));
            awaitConnects(friend, server, true);
            Runnable check =
                    () -> {
                        assertTrue(PolicyIT.connects(friend, server, PORT));
                        assertFalse(PolicyIT.connects(stranger, server, PORT));
                    };
            db.handOver(HANDOVER, FLAG);
            check.run();

            // A revoked host keeps its groups, so its containers stay isolated.
            admin.weave("revoke", "db").orFail();
            db.terminate();
            Path enforced = db.folder().resolve("weavepolicy.enforced");
            byte[] intact = Files.readAllBytes(enforced);
            Files.writeString(enforced, "damaged");
            Files.writeString(db.folder().resolve("weavemembers.documents"), "damaged");
            db.start(FLAG);
            assertAttachesNothing(db);
            check.run();

            db.terminate();
            Files.write(enforced, intact);
            Files.delete(db.folder().resolve("weaveidentity"));
            db.start(FLAG, "--password=a-shared-password");
            db.weave("invite").orFail();
            assertFound("of a network that this host has left", db.get("/status"));
            assertFound("incoming: by default/db", db.weave("policy", "status").orFail());
            apply(db, PolicyFile.NO_POLICIES);
            awaitStatus(db, "(?s)^policies: 0.*db +1 +1 +up to date");
        }
    }

    @Soak
    @Test
    void shouldCarryTheWholeFileWhenItIsLargeOrInUtf16() throws Exception {
        Host admin = lab.host("admin");
        Host db = lab.host("db");
        lab.cable(admin, db);
        admin.start();
        db.start(FLAG);
        join(db, admin, "--group=data");
        Random random = new Random(1);
        String large =
                random.longs(330_000)
                        .mapToObj(number -> "# " + Long.toHexString(number) + "\n")
                        .collect(Collectors.joining("", ONLY_WEB, ""));
        apply(admin, large);
        awaitStatus(admin, "db +1 +1 +up to date");
        assertTrue(large.equals(db.weave("policy", "show").orFail()));
        String larger = large + large.replace(ONLY_WEB, "");
        assertRefused("exceeds 4 MB", admin.weave("policy", "apply", file(larger)));

        String text = "# Größe\n" + ANY_HOST;
        Path wide = Files.writeString(lab.folder().resolve("wide"), text, StandardCharsets.UTF_16);
        String script = "export LC_ALL=C; cat $1 | $0 policy apply /dev/stdin >&2; $0 policy show";
        String shown =
                admin.run(List.of("sh", "-ec", script, Host.WEAVE, wide.toString())).orFail();
        assertEquals("\uFEFF" + text, shown);

        try (Container server = Container.attached(db, 1);
                Container client = Container.attached(admin, 2);
                ServerSocketChannel _ = PolicyIT.listen(server, PORT)) {
            awaitConnects(client, server, true);
            Result replayed = admin.weave("policy", "check", "--against-flows", file(ONLY_WEB));
            assertFound("would block 1 of 1 flow", replayed.stdout());
            admin.weave("policy", "rollback").orFail();
            awaitConnects(client, server, false);
            assertFound(
                    "DENIED at ingress by default/db", admin.weave("flows", "--denied").orFail());
        }
    }

    @Soak
    @Tag("released")
    @Tag("latest")
    @Test
    void shouldRefuseToApplyWhenAMemberRunsAnOlderRelease() throws Exception {
        Host admin = lab.host("admin");
        Host old = lab.host("old").by(Host.releasedWeaved());
        lab.cable(admin, old);
        admin.start();
        old.start();
        String token = MemberHosts.invite(admin);
        old.run(List.of(Released.distribution().resolve("bin/weave").toString(), "join", token))
                .orFail();
        assertRefused("newer weaved on old", admin.weave("policy", "apply", file(ANY_HOST)));
        awaitStatus(admin, "no valid version.*\n.*\nadmin .*\nold +\\? +\\? +needs an upgrade");
    }

    private String file(String content) throws IOException {
        return Files.writeString(Files.createTempFile(lab.folder(), "policy", ".yaml"), content)
                .toString();
    }

    private String apply(Host host, String content) throws IOException {
        return host.run(List.of(Host.WEAVE, "policy", "apply", file(content))).orFail();
    }

    private static void join(Host host, Host issuer, String... options) {
        String[] invite =
                Stream.concat(Stream.of("invite"), Stream.of(options)).toArray(String[]::new);
        MemberHosts.join(
                host, issuer.weave(invite).orFail().strip().substring("weave join ".length()));
    }

    private static void voidAdministrator(Host admin, String victim) {
        String records = admin.weave("members", "--records").orFail();
        String last =
                records.lines()
                        .filter(it -> it.contains("admit " + victim))
                        .findAny()
                        .orElseThrow();
        admin.weave("revoke", victim, "--last-record=" + last.substring(0, 16)).orFail();
    }

    private void assertAttachesNothing(Host host) {
        assertFound("NetworkPolicyMissing", host.get("/status"));
        assertRefused(
                "no valid policy.*weave policy apply",
                host.weave("attach", "10.32.9.9/12", lab.namespace("refused").name()));
    }

    private static void awaitConnects(Container from, Container to, boolean expected) {
        Await.until(
                () -> from.ip() + " connects: " + expected,
                Host.SOON,
                () -> PolicyIT.connects(from, to, PORT) == expected);
    }

    private static void awaitStatus(Host host, String pattern) {
        Await.until(
                () -> pattern + " in " + host.weave("policy", "status"),
                Host.SOON,
                () -> isFound(pattern, host.weave("policy", "status").stdout()));
    }

    private static void assertRefused(String pattern, Result result) {
        assertEquals(1, result.exit(), result.toString());
        assertEquals(1, result.stderr().lines().count(), result.stderr());
        assertFound(pattern, result.stderr());
    }

    private static void assertFound(String pattern, String text) {
        assertTrue(isFound(pattern, text), pattern + " in:\n" + text);
    }

    private static boolean isFound(String pattern, String text) {
        return Pattern.compile(pattern).matcher(text).find();
    }
}
