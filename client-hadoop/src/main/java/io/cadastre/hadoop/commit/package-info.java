/**
 * The committer for buckets. Open {@code Job} first. A task attempt uploads its files to their
 * final keys and leaves the uploads open ({@code Attempt}). The namespace records them, and picks
 * one attempt of each task ({@code JobDirectory}). The job's commit completes those uploads ({@code
 * Publication}). {@code DynamicOverwrite} covers the steps that Spark takes after it. Invariant:
 * nothing of a job is visible before that commit.
 *
 * <p>Not API: a type is public only for the other packages of this client.
 */
package io.cadastre.hadoop.commit;
