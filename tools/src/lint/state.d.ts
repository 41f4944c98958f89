// The state that the daemon sends on /page/events. Keep in sync with PageJson.java and
// docs/operating/flows.md. The daemon omits fields that have their default value (false, 0, empty),
// so these are optional. Times are milliseconds since the epoch.

declare namespace Wire {
    interface Self {
        /** Peer name. */
        host: string;
        version: string;
        encryption?: boolean;
        range?: string;
        domain?: string;
        bridge?: string;
        ready?: boolean;
        since: number;
    }

    interface Host {
        id: number;
        name?: string;
        weaved?: boolean;
        since?: number;
        /** When the host became unreachable. */
        gone?: number;
        /** Share of the address range, in percent. */
        addresses?: number;
    }

    /** A host's abnormal connections, as host IDs. */
    interface Links {
        missing?: number[];
        only?: number[];
        apart?: number[];
        pending?: number[];
        sleeve?: number[];
        clear?: number[];
        why?: Record<number, string | undefined>;
        partial?: boolean;
        fallback?: boolean;
        limited?: boolean;
    }

    /** RTT in µs, bytes per second in each direction, and loss per mille (-1 if unknown). */
    type Numbers = [roundTrip: number, received: number, sent: number, lost: number];

    /** Keyed by the remote host's ID. */
    type Rates = Record<number, Numbers | undefined>;

    interface Container {
        name?: string;
        namespace?: string;
        addresses?: string[];
        names?: string[];
        /** Whether these are the host's own addresses. */
        host?: boolean;
    }

    interface Finding {
        /** The stable reason code. */
        reason?: string;
        level: "warn" | "fail";
        subject: string;
        text: string;
        advice?: string;
        since: number;
        hosts?: number[];
        /** An open security setting; nothing is degraded. */
        advisory?: boolean;
    }

    interface News {
        at: number;
        text: string;
        level: "ok" | "warn" | "fail";
        hosts?: number[];
    }

    /** Value types by the first segment of the key. */
    interface Kinds {
        self: Self;
        host: Host;
        links: Links;
        rates: Rates;
        container: Container;
        finding: Finding;
        news: News;
    }

    /** The first event of a stream: a full snapshot. */
    interface State {
        build: string;
        at: number;
        set: Record<string, unknown>;
    }

    /** Every later event: a delta. */
    interface Change {
        at: number;
        set?: Record<string, unknown>;
        del?: string[];
    }

    /** An event's name and payload. */
    type Event = [name: "state", event: State] | [name: "change", event: Change];
}
