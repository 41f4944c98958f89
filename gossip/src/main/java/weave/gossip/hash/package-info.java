/** SHA-256 and its HMAC, without the checked exceptions of the JDK. COLD. */
package weave.gossip.hash;
