/**
 * The check soak: a long mixed load, under which no resource may keep growing. Open {@link
 * io.cadastre.checks.soak.SoakCheck} first. No other package imports this one. Invariant: the load
 * keeps the namespace at a constant size, so whatever grows is a leak.
 */
package io.cadastre.checks.soak;
