package io.cadastre.server.sync.freshness;

import io.cadastre.core.mount.MountResolution;
import io.cadastre.server.transaction.Resolution;

/**
 * What a freshness check found out about a mounted path. A read whose view has the same state index
 * uses it instead of resolving the path and computing its freshness again.
 *
 * @param stateIndex of the view that was checked
 * @param target resolved without permission checks
 * @param covering for the depth of the check
 */
public record PathState(
    long stateIndex, MountResolution mount, Resolution target, Freshness.Covering covering) {}
