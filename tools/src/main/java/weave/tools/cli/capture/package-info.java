/**
 * Implements {@code weave capture}: writes each frame of the switch once to a capture file,
 * whichever datapath it takes. COLD. The command reads frames from the kernel itself and queries
 * the daemon only for names.
 *
 * <p>A frame is captured where it enters the switch. Each frame has exactly one such point, and it
 * precedes every BPF program that could redirect the frame past the bridge:
 *
 * <pre>
 *   a container ────── veth ──▶ ┐
 *   the host ───────── bridge ▶ │ switch
 *   other hosts ┬ vxlan-… ────▶ │
 *               └ TAP ────────▶ ┘
 * </pre>
 */
package weave.tools.cli.capture;
