package io.cadastre.core.mount;

/**
 * One option of a mount. A secret is given as a reference, {@code env:NAME} or {@code file:PATH}.
 */
public record MountOption(String name, String value) {}
