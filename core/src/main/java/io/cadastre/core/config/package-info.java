/**
 * Configuration. Open {@link io.cadastre.core.config.ConfigKeys} first: it inherits every key, with
 * its type, default, range and description, from one interface for each section. {@link
 * io.cadastre.core.config.ConfigurationLoader} reads the properties file and the {@code -D}
 * overrides into an immutable {@link io.cadastre.core.config.Configuration}. {@code
 * ConfigReferenceTest} generates {@code docs/reference/configuration.md} from the same keys. {@link
 * io.cadastre.core.config.MachineDefault} and {@link io.cadastre.core.config.MasterJvm} compute the
 * defaults and JVM options that depend on the machine. {@link io.cadastre.core.config.FileText}
 * decodes every file that people type, and {@link io.cadastre.core.config.TypedText} owns their
 * comments, quotes and separators.
 *
 * <p>Of the project, it imports only {@code core.error}. Any package may import it, but only wiring
 * code reads a Configuration; components receive their settings through constructors. Invariant: a
 * Configuration is always valid, because every value is parsed and range-checked when it is loaded.
 */
package io.cadastre.core.config;
