package weave.tools.policy.file;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import weave.core.policy.PortSet;
import weave.core.policy.Protocol;
import weave.tools.policy.Texts;

class PolicyFormatterTest {
    private static String words(String spec) {
        return String.join(
                "\n",
                PolicyFormatter.describe(
                        Texts.policies(Texts.file("shop", "db", spec)).getFirst()));
    }

    @Test
    void shouldDistinguishTwoPeersFromOne() {
        assertEquals(
                """
                shop/db: for all containers in namespace shop
                  they may take connections from containers with app=web in any namespace
                  they may take connections from containers with app=web in namespace shop, \
                or all containers in any namespace\
                """,
                words(
                        """
                        {ingress: [
                          {from: [{podSelector: {matchLabels: {app: web}}, namespaceSelector: {}}]},
                          {from: [{podSelector: {matchLabels: {app: web}}},
                                   {namespaceSelector: {}}]}]}
                        """));
    }

    @Test
    void shouldDescribeBothDirections() {
        assertEquals(
                """
                shop/db: for containers with app=db and tier=x and env in (a,b) and c not in (d) \
                and any e and no f and a name like db-* or sql and an address in 10.0.0.0/8 \
                in namespace shop
                  they take connections from nobody
                  they may connect to anybody
                  they may connect to 192.0.2.0/24 without 192.0.2.7, 192.0.2.9, \
                on TCP/80-81, UDP, SCTP port "x"
                  they may connect to all containers in namespaces with team=a\
                """,
                words(
                        """
                        {podSelector: {
                          matchLabels: {tier: x, app: db},
                          matchExpressions: [
                            {key: env, operator: In, values: [b, a]},
                            {key: c, operator: NotIn, values: [d]},
                            {key: e, operator: Exists}, {key: f, operator: DoesNotExist}],
                          names: ["db-*", sql], subnets: [10.0.0.0/8]},
                         policyTypes: [Egress, Ingress],
                         egress: [{},
                          {to: [{ipBlock: {cidr: 192.0.2.0/24, except: [192.0.2.7, 192.0.2.9]}}],
                           ports: [{port: 80, endPort: 81}, {protocol: UDP},
                                   {port: x, protocol: SCTP}]},
                          {to: [{namespaceSelector: {matchLabels: {team: a}}}]}]}
                        """));
    }

    @Test
    void shouldFormatPorts() {
        assertEquals("every port and protocol", PolicyFormatter.ports(PortSet.ALL));
        assertEquals("what has no ports", PolicyFormatter.ports(PortSet.WITHOUT_PORTS));
        assertEquals(
                "UDP/53, and what has no ports",
                PolicyFormatter.ports(
                        PortSet.WITHOUT_PORTS.plus(PortSet.of(Protocol.UDP, 53, 53))));
    }
}
