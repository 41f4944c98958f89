/**
 * Writes the endpoint programs. {@link EndpointProgram} lists the stages, one class each. COLD; the
 * programs are not.
 */
package weave.kernel.endpoint.program;
