/** The daemon's passwords: the watched password file, and which peer depends on which. COLD. */
package weave.tools.password;
