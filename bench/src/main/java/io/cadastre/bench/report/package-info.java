/**
 * Formats measured figures for people and programs. Open {@link io.cadastre.bench.report.Figure}
 * first. {@link io.cadastre.bench.report.TestReport} summarizes a test run. Imports the command
 * line's JSON writer. Invariant: every figure records the machine's load at the time of its
 * measurement.
 */
package io.cadastre.bench.report;
