/** Structures of {@code <linux/ethtool.h>} that are no part of the released API. COLD. */
package weave.linux.ethtool;
