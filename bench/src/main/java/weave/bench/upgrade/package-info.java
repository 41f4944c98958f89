/** Measures how long traffic pauses while a daemon hands over to its successor. */
package weave.bench.upgrade;
