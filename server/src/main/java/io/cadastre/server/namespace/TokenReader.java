package io.cadastre.server.namespace;

import io.cadastre.core.api.proto.TokenList;
import io.cadastre.core.token.KnownToken;
import io.cadastre.core.token.TokenTable;
import io.cadastre.server.namespace.operation.RevokeTokenOperation;
import io.cadastre.server.transaction.access.Caller;

/** Tokens as callers see them: without their digests. Stateless. */
final class TokenReader {
  private TokenReader() {}

  static TokenList list(TokenTable tokens, Caller caller) {
    TokenList.Builder list = TokenList.newBuilder();
    for (KnownToken token : tokens.all()) {
      if (RevokeTokenOperation.isVisible(token, caller)) {
        list.addTokens(
            TokenList.Token.newBuilder()
                .setId(token.id())
                .setUser(token.user())
                .addAllGroups(token.groups())
                .setCreatedBy(token.createdBy())
                .setCreatedMillis(token.createdMillis())
                .setExpiresMillis(token.expiresMillis()));
      }
    }
    return list.build();
  }
}
