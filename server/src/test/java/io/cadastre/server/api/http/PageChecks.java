package io.cadastre.server.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.core.testing.Tool;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.List;

/** The steps and checks that the tests of the web page share. */
final class PageChecks {
  private static final String VIOLATIONS =
      """
      axe.run({resultTypes: ['violations']}).then(result => result.violations
        .flatMap(rule => rule.nodes.map(node => `${rule.id}: ${node.html} ${node.failureSummary}`)))
      """;

  /** Elements that leave the viewport, and buttons and cells whose text is squeezed. */
  private static final String MISFITS =
      """
      [...document.querySelectorAll('header *, main *, #outage *, dialog *')].filter(one => {
        const {right, width, height} = one.getBoundingClientRect();
        return right > document.documentElement.clientWidth + 1
          || (one.matches('button') && height > 45)
          || (one.matches('td.name') && width > 0 && width < 70 && one.textContent.length > 10);
      }).map(one => one.outerHTML.slice(0, 200))
      """;

  private PageChecks() {}

  static void typeIdentity(Chromium browser, String identity) {
    // The button exists before the page's scripts have loaded.
    browser.waitFor(
        "document.getElementById('who').click(), document.activeElement.name === 'identity'");
    browser.type(identity);
  }

  static void signIn(Chromium browser, String identity) {
    typeIdentity(browser, identity);
    browser.value(
        "void (window.signedIn = new Promise(resume =>"
            + " document.getElementById('identity').addEventListener('close', resume)))");
    browser.press("Enter");
    browser.value("signedIn.then(() => true)");
  }

  /** Checks what the page shows with axe-core: dark on a phone, and light on a wide screen. */
  static void assertUsable(Chromium browser) {
    if (!"object".equals(browser.value("typeof axe"))) {
      try {
        browser.value(Files.readString(Tool.AXE_CORE.path()) + ";0");
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    assertThat(browser.value("document.querySelector('#outage[hidden] + main.old') === null"))
        .as("only an old state is gray")
        .isEqualTo(true);
    assertUsable(browser, 390, "dark");
    assertUsable(browser, 1200, "light");
  }

  private static void assertUsable(Chromium browser, int width, String scheme) {
    browser.emulate(width, scheme);
    for (String check : List.of(MISFITS, VIOLATIONS)) {
      assertThat(browser.value(check))
          .as("%s at %d pixels", browser.value("location.hash"), width)
          .isEqualTo(List.of());
    }
  }
}
