/*
 * The CNI plugin loopback, which containerd calls for every pod to bring up `lo`. It uses nothing else of
 * weaved, because it stays on the host for the next network; see LoopbackPlugin.java.
 */
#ifndef LOOPBACK_H
#define LOOPBACK_H

/* Runs any command but VERSION in the network namespace at `path`. Returns the exit status. */
int run_loopback(const char *command, const char *path);

#endif
