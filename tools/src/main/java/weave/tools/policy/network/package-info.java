/** The network's policy: its versions, their enforcement, and the members' status. COLD. */
package weave.tools.policy.network;
