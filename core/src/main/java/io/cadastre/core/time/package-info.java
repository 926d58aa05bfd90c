/**
 * Injectable clocks: {@link io.cadastre.core.time.TimeSource}, and {@link
 * io.cadastre.core.time.ManualTimeSource} for the tests of any module. Imports only the JDK; any
 * package may import it. Invariant: code that waits or expires reads its TimeSource, never the
 * system clock.
 */
package io.cadastre.core.time;
