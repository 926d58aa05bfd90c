package io.cadastre.ufs.spi;

/**
 * What a listing of a bucket shows about a directory, beyond its entries. A note comes no later
 * than the page that passes the key which caused it.
 */
public sealed interface KeyNote {
  /** The directory's key with its slash, relative to the listed one; empty for the listed one. */
  String directory();

  /**
   * The directory has a marker object.
   *
   * @param object the marker as a file without a name
   */
  record Marker(String directory, UfsStatus object) implements KeyNote {}

  /**
   * The directory has an object that the mount hides, or whose status lacks a part of what the
   * bucket lists, such as a storage class.
   */
  record Inexact(String directory) implements KeyNote {}

  /**
   * As {@link Inexact}, for an object that cannot be read until it is retrieved from an archive.
   */
  record Archived(String directory, String name) implements KeyNote {}
}
