/**
 * The baseline of local loads: a tree of files, and a walk of it without Cadastre. Open {@link
 * io.cadastre.bench.yardstick.Walk} first.
 */
package io.cadastre.bench.yardstick;
