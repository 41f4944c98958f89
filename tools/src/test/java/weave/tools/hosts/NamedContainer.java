package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;

import weave.testkit.NetworkNamespace;

/** An attached container that policies select by the name {@code *-<role>-*}. */
record NamedContainer(String role, Host host, NetworkNamespace namespace, String ip) {
    /** Attaches one with an address that the host allocates. */
    static NamedContainer attach(Lab lab, Host host, String role) {
        return attachWith(lab, host, role, "");
    }

    static NamedContainer attach(Lab lab, Host host, String role, String ip) {
        return attachWith(lab, host, role, "&address=" + ip + "/12");
    }

    private static NamedContainer attachWith(Lab lab, Host host, String role, String form) {
        NetworkNamespace namespace = lab.namespace(role);
        HttpAnswer answer =
                host.http("POST", "/attach", "no-dns=true&container=" + namespace.name() + form);
        assertEquals(200, answer.code(), answer::toString);
        return new NamedContainer(role, host, namespace, answer.body().strip().split("[/ ]")[0]);
    }

    void detach() {
        HttpAnswer answer = host.http("POST", "/detach", "container=" + namespace.name());
        assertEquals(200, answer.code(), answer::toString);
    }

    @Override
    public String toString() {
        return role + " (" + ip + ")";
    }
}
