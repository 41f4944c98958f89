package weave.tools.membership;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import weave.gossip.membership.Member;
import weave.gossip.membership.Membership;
import weave.gossip.membership.Openness;
import weave.gossip.mesh.KeyringStatus;
import weave.gossip.mesh.MeshRouter;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;

/**
 * The members that admit hosts without a certificate, by their nicknames. One of them opens the
 * whole network.
 *
 * @param unknown the members whose version does not say
 */
record OpenHosts(List<String> byTransition, List<String> byPassword, List<String> unknown) {
    /** On the control loop. */
    static OpenHosts of(Membership own, MeshRouter mesh) {
        List<Member> live = own.roster().members().stream().filter(Member::isLive).toList();
        Function<Predicate<Openness>, List<String>> names =
                test ->
                        MemberNames.nickNamesOf(
                                own,
                                live.stream().filter(it -> test.test(opennessOf(own, mesh, it))));
        return new OpenHosts(
                names.apply(Openness::byTransition),
                names.apply(Openness::byPassword),
                MemberNames.nickNamesOf(own, mesh.membership().outdated().stream()));
    }

    static Openness opennessOf(Membership own, MeshRouter mesh, Member member) {
        if (!MemberNames.isSelf(own, member)) {
            return own.opennessOf(member);
        }
        KeyringStatus keyring = mesh.keyringStatus();
        return new Openness(keyring.acceptsUnencrypted(), !keyring.labels().isEmpty());
    }

    /** For {@code weave members}. */
    List<String> notes() {
        return lines(
                "The network is open: --encryption-transition admits any host on %s.",
                "The network is open: a password admits hosts on %s.",
                "An older version does not say whether it is open on %s.");
    }

    /** For {@code weave revoke}. */
    List<String> warnings() {
        return lines(
                "warning: --encryption-transition still admits the host under another name; remove"
                        + " the flag on %s",
                "warning: the password still admits the host under another name; when `weave"
                        + " members` lists only members, remove or change it on %s",
                "warning: an older version does not say whether it has a password or"
                        + " --encryption-transition; check %s");
    }

    List<Finding> findings() {
        List<Finding> findings = new ArrayList<>();
        if (!byTransition.isEmpty()) {
            findings.add(
                    Finding.warn(
                            Reasons.NETWORK_OPEN,
                            "transition",
                            "any host can enter the network through "
                                    + Listing.many(byTransition)
                                    + ", by --encryption-transition",
                            "when `weave members` lists no other peer, remove the flag there, and"
                                    + " reload weaved"));
        }
        if (!byPassword.isEmpty()) {
            findings.add(
                    Finding.warn(
                            Reasons.NETWORK_OPEN,
                            "password",
                            "a host with the password needs no certificate to enter the network"
                                    + " through "
                                    + Listing.many(byPassword),
                            "when `weave members` lists no other peer, empty the password file"
                                    + " there; or remove --password, and reload weaved"));
        }
        return findings;
    }

    private List<String> lines(String ofTransition, String ofPassword, String ofUnknown) {
        return Stream.of(
                        line(ofTransition, byTransition),
                        line(ofPassword, byPassword),
                        line(ofUnknown, unknown))
                .flatMap(Optional::stream)
                .toList();
    }

    private static Optional<String> line(String pattern, List<String> names) {
        return Optional.of(names)
                .filter(it -> !it.isEmpty())
                .map(it -> pattern.replace("%s", Listing.many(it)));
    }
}
