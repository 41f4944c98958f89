package weave.tools.daemon.config;

import weave.tools.support.http.HttpAddress;

/** From where the live page can be looked at, beside what else an address serves. */
public enum PageAccess {
    OFF,
    /** At addresses that only this host reaches. */
    LOOPBACK,
    EVERYWHERE;

    /** Whether the page is served at an address. */
    public boolean isAt(HttpAddress address) {
        return switch (address) {
            case HttpAddress.Off _ -> false;
            case HttpAddress.Unix _ -> this != OFF;
            case HttpAddress.Tcp tcp ->
                    this == EVERYWHERE
                            || this == LOOPBACK && tcp.address().getAddress().isLoopbackAddress();
        };
    }
}
