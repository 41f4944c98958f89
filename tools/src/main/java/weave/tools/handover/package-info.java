/**
 * COLD. The exchange by which a new daemon takes over from the running one, over a unix socket. The
 * two need no common parent process. See docs/decisions/0029.
 *
 * <pre>
 *   successor                          predecessor
 *   TERMS for each resource, REQUEST ─▶
 *                                      stops its services, releases the state lock
 *                                   ◀─ RESOURCE …, NEIGHBOURS, VARIABLE …, OFFER
 *   starts its services                forwards, if it has passed the TAP
 *   STOP, if it has the TAP ──────────▶ closes its UDP sockets and mesh connections
 *                                   ◀─ STOPPED
 *   forwards; DONE ───────────────────▶ exits; without DONE it starts again
 * </pre>
 */
package weave.tools.handover;
