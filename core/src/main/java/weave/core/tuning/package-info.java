/**
 * The settings by which an operator tunes the dataplane. COLD: decided once, before the start; it
 * depends only on {@code frame}, so that the rest of the dataplane may read it.
 */
package weave.core.tuning;
