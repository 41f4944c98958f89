/**
 * The model of the uplink. {@link weave.kernel.uplink.UplinkResolver} finds the next hops to a
 * destination, and {@link weave.kernel.uplink.DeviceGraph} the devices below each, down to the
 * NICs. The other classes read those devices' settings, and follow one link for code that sends by
 * it past the kernel. COLD.
 */
package weave.kernel.uplink;
