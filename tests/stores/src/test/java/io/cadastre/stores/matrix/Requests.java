package io.cadastre.stores.matrix;

import java.io.PrintWriter;
import java.util.List;

/** The worker's side of the protocol in {@code bench/matrix/worker.py}. */
final class Requests {
  interface Handler {
    List<?> handle(String subject, String operation, String path, String argument) throws Exception;
  }

  private Requests() {}

  /**
   * Exits when the input ends. The reported time does not include the results' conversion to text.
   */
  static void serve(Handler handler) {
    PrintWriter replies = new PrintWriter(System.out, false, System.out.charset());
    for (String line = IO.readln(); line != null; line = IO.readln()) {
      String[] words = line.split("\t", -1);
      try {
        long start = System.nanoTime();
        List<?> results = handler.handle(words[0], words[1], words[2], words[3]);
        long nanos = System.nanoTime() - start;
        results.forEach(result -> replies.println("result " + result));
        replies.println("done " + nanos);
      } catch (Exception e) {
        e.printStackTrace();
        replies.println("failed " + e.toString().replace('\n', ' '));
      }
      replies.flush();
    }
    System.exit(0);
  }
}
