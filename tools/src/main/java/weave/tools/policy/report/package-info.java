/**
 * The enforced policies as operators see them: status, findings and {@code weave policy explain}.
 * COLD.
 */
package weave.tools.policy.report;
