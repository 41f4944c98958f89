/**
 * COLD. Attaches Docker containers automatically when they start: those created through the proxy,
 * whose command is delayed until their interface exists, and those with {@code WEAVE_CIDR}.
 */
package weave.tools.docker.autoattach;
