package weave.kernel.endpoint;

/** Gives tests of the whole programs the limits and tags of single stages. */
final class Stages {
    static final int PER_PEER = FlowAllocator.PER_PEER;
    static final int PER_PORT = FlowAllocator.PER_PORT;
    static final int FLOW_GRACE_SECONDS = ServiceTranslator.FLOW_GRACE_SECONDS;

    private Stages() {}

    static int socketTag(EndpointMaps maps) {
        return HostOrigin.socketTag(maps);
    }

    static int stackTag(EndpointMaps maps) {
        return HostOrigin.stackTag(maps);
    }
}
