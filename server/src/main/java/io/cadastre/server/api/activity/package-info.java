/**
 * What one master knows of its own load: the heaviest callers, operations and paths of the last
 * seconds, the slow calls, and the running calls that can be cancelled. Open {@link
 * io.cadastre.server.api.activity.CallActivity} first. `server.api.call` and the protocols feed it,
 * and `server.api.top` merges it across masters. Invariant: its memory does not grow with the
 * number of callers or paths, and counting a call reads no clock.
 */
package io.cadastre.server.api.activity;
