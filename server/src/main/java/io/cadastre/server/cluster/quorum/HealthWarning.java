package io.cadastre.server.cluster.quorum;

/**
 * A condition that needs an operator's attention.
 *
 * @param code for programs
 * @param text for people: the cause, and what to do
 */
public record HealthWarning(WarningCode code, String text) {}
