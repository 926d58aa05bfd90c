/**
 * Recognizes Hadoop's copy routines, and engines' readers of splits, on the calling thread's stack.
 * Open {@code Routine} first.
 *
 * <p>Not API: a type is public only for the other packages of this client.
 */
package io.cadastre.hadoop.stack;
