/**
 * The endpoint datapath: the BPF programs at each container's port, which verify sources, track
 * connections, translate services, enforce network policy and decide which connections may bypass
 * the bridge. This package loads and attaches them, and writes and reads their maps. The programs
 * and their maps keep working when the daemon ends. COLD; the programs are not.
 *
 * <pre>
 *   container ─ veth ─ FROM_CONTAINER ─▶ past the bridge, or bridge ─ BRIDGE_EXIT ─▶ other hosts
 *   container ◀ veth ─ TO_CONTAINER ◀─── bridge or datapath
 *   container ◀─────── PAST_PORT ◀────── datapath, while the daemon runs
 * </pre>
 */
package weave.kernel.endpoint;
