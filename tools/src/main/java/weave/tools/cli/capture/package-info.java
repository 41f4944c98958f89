/**
 * What {@code weave capture} does: every frame of the switch once, whichever way it goes, as a
 * capture file. COLD; a process of its own reads from the kernel, the daemon is asked for names
 * alone.
 *
 * <p>A frame is taken where it enters the switch, as there is one such place for each, before any
 * program of the kernel's can send it past the bridge:
 *
 * <pre>
 *   a container ────── veth ──▶ ┐
 *   the host ───────── bridge ▶ │ switch
 *   other hosts ┬ vxlan-… ────▶ │
 *               └ TAP ────────▶ ┘
 * </pre>
 */
package weave.tools.cli.capture;
