/**
 * The commands that copy and move: {@code fs cp}, {@code mv}, {@code get} and {@code put}. Start
 * with {@code TransferPlan}, which checks all sources and destinations before anything changes.
 * Imported only by {@code cli.fs}. Invariant: every command follows the rules in
 * docs/concepts/semantics.md#copies-and-moves.
 */
package io.cadastre.cli.copy;
