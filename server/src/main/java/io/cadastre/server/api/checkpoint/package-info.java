/**
 * Transfers checkpoints between members. Open {@link
 * io.cadastre.server.api.checkpoint.CheckpointFetch} first: it fetches a checkpoint while this
 * master runs. {@link io.cadastre.server.api.checkpoint.CheckpointGrpcService} serves checkpoints
 * to members that are too far behind the log. Imports {@code journal}; only the wiring may import
 * it. Invariant: nothing here closes or changes the inode store that is in use.
 */
package io.cadastre.server.api.checkpoint;
