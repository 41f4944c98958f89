/**
 * The library libsodium, from the distribution or the host. HOT: a call allocates nothing and takes
 * addresses outside the heap.
 */
package weave.linux.sodium;
