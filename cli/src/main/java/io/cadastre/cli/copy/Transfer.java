package io.cadastre.cli.copy;

import java.nio.file.Path;

/**
 * One file that is copied, or one entry that is moved.
 *
 * @param target the exact new path
 * @param sourceFile where a copy reads its bytes; null for a move, which the master makes
 * @param targetFile where a copy's target is on this machine; null for a move, or if it is unknown
 */
record Transfer(CopyEnd source, CopyEnd target, Path sourceFile, Path targetFile) {}
