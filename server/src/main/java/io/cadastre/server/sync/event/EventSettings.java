package io.cadastre.server.sync.event;

import java.time.Duration;

/**
 * The settings of all event sources.
 *
 * @param gapPause the minimum time between two invalidations of everything, after gaps
 * @param auditInterval how often to compare whole mounts; 0 disables that
 * @param maxDelay how late an event may arrive
 */
public record EventSettings(Duration gapPause, Duration auditInterval, Duration maxDelay) {}
