package weave.kernel.policy;

/**
 * The contents of the connection table.
 *
 * @param open connections that are neither closed nor expired, counted once for each local end
 * @param translated of these, those whose service address the port translates
 */
public record ConnectionCounts(int open, int translated) {}
