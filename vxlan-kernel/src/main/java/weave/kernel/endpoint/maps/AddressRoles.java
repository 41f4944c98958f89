package weave.kernel.endpoint.maps;

/**
 * The conditions that the addresses of a prefix satisfy, one bit for each. A condition stands for
 * netfilter rules that decide by address. A connection crosses the bridge, and is not translated at
 * the port, if its client and its server or frontend satisfy the same condition.
 *
 * @param asClient for the end that opens the connection
 * @param asServer for the other end; the backend, if the port would translate the connection
 * @param asFrontend for the ClusterIP of a connection that the port would translate
 */
public record AddressRoles(long asClient, long asServer, long asFrontend) {}
