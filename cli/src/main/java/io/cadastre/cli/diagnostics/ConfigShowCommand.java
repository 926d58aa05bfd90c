package io.cadastre.cli.diagnostics;

import io.cadastre.cli.base.CliFailure;
import io.cadastre.cli.base.ExitCodes;
import io.cadastre.cli.diagnostics.SettingComparison.Agreement;
import io.cadastre.client.MetadataClient;
import io.cadastre.core.config.ConfigKey;
import io.cadastre.core.config.ConfigKeys;
import io.cadastre.core.config.NearestName;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "show",
    description = {
      "Show the settings in force on the masters, their sources, and where the masters differ.",
      "Secrets are redacted. It needs no leader, and exits with 7 if a master does not respond"
          + " within --timeout (default 10 s)."
    })
public final class ConfigShowCommand extends EachMasterCommand {
  @Parameters(
      arity = "0..1",
      paramLabel = "KEY",
      description = "Show only this key, or the keys that contain this text.")
  private String filter = "";

  @Option(
      names = "--diff",
      description =
          "Show only the settings that differ. Exit with 1 if one of them is not specific to a"
              + " master or its machine.")
  private boolean onlyDifferences;

  @Override
  protected void check() {
    if (onlyDifferences && isForOneMaster()) {
      throw CliFailure.usage("--diff compares all masters; omit --master");
    }
  }

  @Override
  ExitCodes run(MetadataClient client, MasterSurvey survey) throws InterruptedException {
    List<SettingComparison> all =
        SettingComparison.of(survey.each(client.admin().diagnostics()::settings));
    requireAny(survey);
    List<SettingComparison> shown =
        selected(all).stream()
            .filter(setting -> !onlyDifferences || setting.agreement() != Agreement.SAME)
            .toList();
    boolean differ = shown.stream().anyMatch(setting -> setting.agreement() == Agreement.DIFFERENT);
    List<String> masters = survey.responding().stream().map(Master::name).toList();
    if (json()) {
      shown.forEach(setting -> output().json(setting.json()));
    } else {
      SettingsText.lines(shown, masters).forEach(output()::line);
      if (!differ && masters.size() > 1 && (onlyDifferences || filter.isEmpty())) {
        output().line("No unexpected differences between " + String.join(", ", masters) + ".");
      }
    }
    ExitCodes exit = reportFailed(survey);
    return onlyDifferences && differ ? ExitCodes.NO : exit;
  }

  private List<SettingComparison> selected(List<SettingComparison> all) {
    String text = filter.strip().toLowerCase(Locale.ROOT);
    Optional<String> exact = ConfigKeys.byName(text).map(ConfigKey::name);
    List<SettingComparison> selected =
        all.stream()
            .filter(setting ->
                exact.map(setting.key()::equals).orElseGet(() -> setting.key().contains(text)))
            .toList();
    if (!selected.isEmpty()) {
      return selected;
    }
    if (exact.isPresent()) {
      throw CliFailure.usage("KEY: the masters do not read " + exact.get());
    }
    throw CliFailure.usage(
        "KEY: no setting contains '"
            + filter
            + "'"
            + NearestName.of(text, all.stream().map(SettingComparison::key).toList())
                .map(near -> "; did you mean " + near + "?")
                .orElse("; omit KEY to see all settings"));
  }
}
