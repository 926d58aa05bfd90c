package io.cadastre.core.config;

import io.cadastre.core.error.IoErrors;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/**
 * The location of a secret, {@code env:NAME} or {@code file:PATH}, which is stored instead of the
 * secret itself. The secret may change, and each read returns its current value.
 */
public final class SecretReference {
  /** Describes the accepted forms, for error messages. */
  public static final String FORMS = "file:PATH or env:NAME, never the secret itself";

  private static final String ENVIRONMENT = "env:";
  private static final String FILE = "file:";
  private static final int MAX_FILE_BYTES = 64 << 10;

  private final String text;

  private SecretReference(String text) {
    this.text = text;
  }

  /**
   * Parses a reference.
   *
   * @throws IllegalArgumentException if the text has neither form; the message does not repeat the
   *     text
   */
  public static SecretReference of(String text) {
    if (!isReference(text)) {
      throw new IllegalArgumentException("expected " + FORMS);
    }
    return new SecretReference(text);
  }

  /** Returns whether the text is a reference, as opposed to a secret itself. */
  public static boolean isReference(String text) {
    return text.startsWith(ENVIRONMENT) || text.startsWith(FILE);
  }

  /** Returns whether the secret is in a file, which may change while this process runs. */
  public boolean isInFile() {
    return text.startsWith(FILE);
  }

  /**
   * Reads the secret's current value.
   *
   * @throws IOException if it cannot be read; the message never includes its contents
   */
  public String read() throws IOException {
    if (isInFile()) {
      return readFile(text.substring(FILE.length()));
    }
    String value = System.getenv(text.substring(ENVIRONMENT.length()));
    if (value == null) {
      throw new IOException("the variable is not set");
    }
    if (value.isBlank()) {
      throw new IOException("the variable is empty");
    }
    return value;
  }

  private static String readFile(String path) throws IOException {
    String secret;
    try {
      secret = FileText.read(Path.of(path), MAX_FILE_BYTES).strip();
    } catch (IOException e) {
      throw new IOException("the file cannot be read: " + IoErrors.text(Path.of(path), e), e);
    } catch (InvalidPathException e) {
      throw new IOException("the file cannot be read: " + e.getMessage(), e);
    }
    if (secret.isEmpty()) {
      throw new IOException("the file is empty: " + path);
    }
    return secret;
  }

  /** The reference as it was written. */
  @Override
  public String toString() {
    return text;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof SecretReference reference && text.equals(reference.text);
  }

  @Override
  public int hashCode() {
    return text.hashCode();
  }
}
