/**
 * The contents of the journal: the generated messages of {@code journal.proto}. {@link
 * io.cadastre.journal.record.Records} builds them, and {@link
 * io.cadastre.journal.record.EntryCodec} encodes and decodes them.
 *
 * <p>Imports {@code core}, protobuf and LZ4. May be imported by the rest of {@code journal}, and by
 * code that plans changes. Invariant: field numbers are never reused, and stored messages contain
 * no maps.
 */
package io.cadastre.journal.record;
