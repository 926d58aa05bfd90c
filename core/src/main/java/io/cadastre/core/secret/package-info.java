/**
 * Removes secrets from text that leaves a master: settings, logs and thread dumps. Start with
 * {@link io.cadastre.core.secret.Redactor}. It imports nothing of ours. When in doubt, it removes
 * too much.
 */
package io.cadastre.core.secret;
