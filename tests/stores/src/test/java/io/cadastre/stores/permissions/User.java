package io.cadastre.stores.permissions;

import java.util.List;

/** A caller. The first group is the primary one. */
record User(String name, List<String> groups) {
  @Override
  public String toString() {
    return name + " " + groups;
  }
}
