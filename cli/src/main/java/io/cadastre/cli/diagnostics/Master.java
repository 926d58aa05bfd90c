package io.cadastre.cli.diagnostics;

/**
 * A master that a command calls.
 *
 * @param name the address if no master has named it
 * @param address host:port of its client port
 */
record Master(String name, String address) {
  @Override
  public String toString() {
    return name.equals(address) ? address : name + " (" + address + ")";
  }
}
