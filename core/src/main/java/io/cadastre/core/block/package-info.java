/**
 * Blocks: the entries of a directory in columns, and their wire format. Open {@link
 * io.cadastre.core.block.EntryBlock} first. A master builds blocks from rows with {@link
 * io.cadastre.core.block.BlockBuilder}, and sends slices of them with {@link
 * io.cadastre.core.block.FrameWriter}. For JSON it uses {@link io.cadastre.core.block.LineWriter}.
 * The Java client reads frames with {@link io.cadastre.core.block.FrameReader}. {@code
 * docs/reference/blocks.md} defines the format.
 *
 * <p>Invariant: damaged input is an error, and never a shorter listing.
 */
package io.cadastre.core.block;
