/** COLD. Records this host's flows for an hour, and merges those of all hosts on request. */
package weave.tools.flows;
