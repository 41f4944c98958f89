package weave.kernel.endpoint.program;

import weave.kernel.endpoint.maps.EndpointMaps;

/** Gives tests of the whole programs the limits and tags of single stages. */
public final class Stages {
    public static final int PER_PEER = FlowAllocator.PER_PEER;
    public static final int PER_PORT = FlowAllocator.PER_PORT;
    public static final int FLOW_GRACE_SECONDS = ServiceTranslator.FLOW_GRACE_SECONDS;

    private Stages() {}

    public static int socketTag(EndpointMaps maps) {
        return HostOrigin.socketTag(maps);
    }

    public static int stackTag(EndpointMaps maps) {
        return HostOrigin.stackTag(maps);
    }
}
