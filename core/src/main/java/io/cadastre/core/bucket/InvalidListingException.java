package io.cadastre.core.bucket;

/** A store's pages cannot be used. The message continues a sentence that begins "The store". */
public final class InvalidListingException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  InvalidListingException(String message) {
    super(message);
  }
}
