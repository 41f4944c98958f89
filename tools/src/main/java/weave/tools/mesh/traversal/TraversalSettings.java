package weave.tools.mesh.traversal;

import java.net.InetSocketAddress;
import java.util.List;
import weave.gossip.traversal.Traversal;

/**
 * The validated flags of NAT traversal.
 *
 * @param advertised unresolved addresses, each with a literal or a DNS name
 */
public record TraversalSettings(Traversal.Settings mesh, List<InetSocketAddress> advertised) {}
