package io.cadastre.stores.permissions;

/** The kinds of calls. Each store and {@link Mount} implement all of them. */
enum Operation {
  STAT,
  LIST,
  LIST_RECURSIVE,
  COUNT,
  MKDIR,
  MKDIRS,
  CREATE,
  CREATE_WITH_PARENTS,
  OVERWRITE,
  DELETE,
  DELETE_RECURSIVE,
  DELETE_UNCHECKED,
  RENAME,
  REPLACE,
  CHMOD,
  CHOWN,
  CHGRP,
  SET_TIMES;

  boolean isRead() {
    return this == STAT || this == LIST || this == LIST_RECURSIVE || this == COUNT;
  }
}
