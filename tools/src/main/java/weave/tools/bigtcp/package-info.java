/** BIG TCP: the GSO and GRO limits of uplinks, the datapath's links and containers. COLD. */
package weave.tools.bigtcp;
