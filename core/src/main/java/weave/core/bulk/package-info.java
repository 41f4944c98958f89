/**
 * Moves the heaviest flows to a neighbour from ESP to encrypted sleeve; see decision 32. COLD, but
 * for {@link weave.core.bulk.BulkTable}.
 */
package weave.core.bulk;
