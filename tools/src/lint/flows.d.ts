// Types of the service map. Keep `Wire` in sync with FlowJson.java, which omits empty values.

declare namespace Wire {
    interface FlowEnd {
        kind: "pod" | "container" | "host" | "service" | "external" | "overflow";
        group?: string;
        workload?: string;
        ownerKind?: string;
        name?: string;
        host?: string;
        addresses?: string[];
    }

    type FlowCounts = Record<"connections" | "failed" | "packets" | "bytes", number>;

    /** Its ends are indexes into the report's `ends`; -1 for none. */
    interface Flow extends FlowCounts {
        source: number;
        destination: number;
        masqueradedAs: number;
        service?: string;
        domain?: string;
        protocol?: string;
        port: number;
        verdict: "allowed" | "denied";
        deniedAt?: "egress" | "ingress";
        policies?: string[];
        wouldDenyAt?: "egress" | "ingress";
        wouldDenyBy?: string[];
        answerExpired?: boolean;
        lastSeen: number;
    }

    interface FlowReport {
        from: number;
        to: number;
        ends: FlowEnd[];
        flows: Flow[];
        hosts: number;
        gaps: { host: string; reason: string }[];
        omitted: number;
        lostPackets: number;
        inventory?: number[];
    }
}

// Flows

interface End extends Required<Wire.FlowEnd> {
    workloadName: string;
    key: string;
    workloadKey: string;
    groupKey: string;
}

interface Flow extends Omit<Wire.Flow, "source" | "destination" | "masqueradedAs"> {
    source: End;
    destination: End;
    masqueradedAs?: End;
    isDenied: boolean;
    isOverflow: boolean;
    portLabel: string;
}

interface FlowRow extends Flow {
    order: string;
    seconds: number;
}

interface FlowReport extends Omit<Wire.FlowReport, "flows" | "inventory"> {
    seconds: number;
    flows: Flow[];
    inventory: End[];
}

interface Workload {
    key: string;
    /** Any end within it. */
    end: End;
    order: string;
    containers: End[];
    hasFlows: boolean;
    isDenied: boolean;
}

// Graph

interface MapNode {
    key: string;
    /** Any end within it. */
    end: End;
    level: "group" | "workload" | "container";
    name: string;
    order: string;
}

interface MapEdge extends Wire.FlowCounts {
    key: string;
    from: MapNode;
    to: MapNode;
    order: string;
    isDenied: boolean;
    ports: string[];
}

interface Graph {
    nodes: MapNode[];
    edges: MapEdge[];
    /** More than in `edges` if those are an excerpt. */
    edgeCount: number;
}

interface GraphOptions {
    /** The group that is never collapsed. */
    openGroup?: string;
    expanded: string[];
    inventory: End[];
    /** The keys of the edges on the screen. */
    drawn: Set<string>;
}

interface GraphContext {
    /** Changes when the user asks for another graph. */
    scope: string;
    selection: string;
    zoom: string;
    workloads: Map<string, Workload>;
    isUnreachable: (end: End) => boolean;
    seconds: number;
    width: number;
}

// Layout

type Point = Record<"x" | "y", number>;
type Size = Record<"width" | "height", number>;
type Printer = (x: number, y: number) => string;

interface GraphPlan extends Size {
    /** Of nodes and edge labels, by key. */
    boxes: Map<string, Box>;
    paths: Map<string, string>;
    frames: (Box & { key: string })[];
}

interface Route extends Record<"from" | "to" | "label", Point & Size> {
    points: Point[];
}

/** The part of dagre's API that the page uses. Positions are centres. */
interface DagreGraph {
    setGraph(options: object): void;
    setNode(id: string, size: Partial<Size>): void;
    setParent(child: string, parent: string): void;
    setEdge(from: string, to: string, label: object, name: string): void;
    graph(): Size & { rankdir: string };
    node(id: string): Point & Size;
    edge(from: string, to: string, name: string): Point & Size & { points: Point[] };
}

interface Dagre {
    Graph: new (options: object) => DagreGraph;
    layout(graph: DagreGraph, options: object): void;
}

declare module "*/dagre.js" {
    export const Graph: Dagre["Graph"];
    export const layout: Dagre["layout"];
}
