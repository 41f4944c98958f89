/** Parses, validates and describes policies, and implements {@code weave policy check}. COLD. */
package weave.tools.policy.file;
