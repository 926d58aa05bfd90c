/**
 * Loads the stores that bring their own libraries. Open {@link io.cadastre.ufs.plugin.StorePlugins}
 * first: it finds the installed plug-ins, one in each directory, and creates their factories
 * without loading a class. {@link io.cadastre.ufs.plugin.PluginFactory} loads a plug-in when its
 * first mount is opened.
 *
 * <p>Imports the JDK, {@code core.error}, {@code ufs.spi} and {@code ufs.decorate}. Imported by the
 * server's bootstrap.
 *
 * <p>Invariant: a plug-in sees only the JDK, the classes of {@code ufs.spi} and {@code core}, and
 * the logging API. It sees nothing else of the process, and nothing of another plug-in.
 */
package io.cadastre.ufs.plugin;
