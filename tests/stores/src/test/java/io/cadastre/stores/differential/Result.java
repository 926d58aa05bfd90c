package io.cadastre.stores.differential;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileAlreadyExistsException;
import org.apache.hadoop.fs.ParentNotDirectoryException;
import org.apache.hadoop.fs.PathIsNotEmptyDirectoryException;
import org.apache.hadoop.security.AccessControlException;

/**
 * What a call returned or threw.
 *
 * @param value the returned value as text, or the type of the exception
 * @param message of the exception; not compared
 */
record Result(boolean failed, String value, String message) {
  /** The exceptions that callers distinguish, subclasses first. */
  static final List<Class<? extends Exception>> EXCEPTIONS =
      List.of(
          FileNotFoundException.class,
          FileAlreadyExistsException.class,
          ParentNotDirectoryException.class,
          PathIsNotEmptyDirectoryException.class,
          AccessControlException.class,
          IOException.class);

  static Result of(Call call, Client client) {
    try {
      return returned(call.run(client));
    } catch (IOException | RuntimeException e) {
      return thrown(e);
    }
  }

  static Result returned(Object value) {
    return new Result(Boolean.FALSE.equals(value), String.valueOf(value), "");
  }

  static Result thrown(Exception error) {
    Class<?> type =
        EXCEPTIONS.stream()
            .filter(known -> known.isInstance(error))
            .findFirst()
            .orElse(error.getClass());
    return new Result(
        true,
        type.getSimpleName(),
        String.valueOf(error.getMessage()).lines().findFirst().orElse(""));
  }

  /** The first plain words of the message, which identify its cause without paths or numbers. */
  String cause() {
    return Stream.of(message.split("[ ,;:()]+"))
        .filter(word -> word.matches("[A-Za-z']{2,}"))
        .limit(10)
        .collect(Collectors.joining(" "));
  }

  boolean threw(Class<? extends Exception> type) {
    return value.equals(type.getSimpleName());
  }

  @Override
  public String toString() {
    return message.isEmpty() ? value : value + ": " + message;
  }
}
