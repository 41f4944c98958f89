package weave.bench.carrier;

/** A TCP port of a service address, and the port of the right container that serves it. */
public record ServicePort(String ip, int port, int backendPort) {}
