package io.cadastre.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.cadastre.bench.compare.Workload.Place;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TrafficTest {
  private static final int NEW_MODE = 0644;

  private final Lake lake = new Lake(3);
  private final Map<String, Integer> modes = new HashMap<>();

  /** The time of a load ends after any number of requests, so later loads must adapt. */
  @ParameterizedTest
  @ValueSource(strings = {"", "delete", "HTTP: rename|^setattr|mkdir"})
  void everyRequestFitsTheNamespaceThatEarlierOnesLeft(String selection) {
    for (Place place : Place.values()) {
      lake.directories().forEach(path -> modes.put(place.root() + path, NEW_MODE));
      for (int i = 0; i < lake.files(); i++) {
        modes.put(place.root() + lake.file(i), NEW_MODE);
      }
    }
    Traffic traffic = new Traffic(lake);
    Random random = new Random(1);
    List<Workload> workloads = Workload.matching(Pattern.compile(selection));
    for (int round = 0; round < 10; round++) {
      for (Workload workload : workloads) {
        Load load = traffic.load(workload, Duration.ZERO);
        Request request;
        for (int left = 1 + random.nextInt(20);
            left > 0 && (request = load.next()) != null;
            left--) {
          apply(request);
        }
        assertThat(load.sent()).as(workload.name()).isPositive();
      }
    }
  }

  private void apply(Request request) {
    String path = request.path();
    request.check(modes.containsKey(path.substring(0, path.lastIndexOf('/'))));
    request.check(
        switch (request.kind()) {
          case STAT -> modes.containsKey(path);
          case ABSENT -> !modes.containsKey(path);
          case LIST ->
              modes.keySet().stream().filter(other -> other.startsWith(path + "/")).count()
                  == Lake.FILES_PER_PARTITION;
          case CREATE, MKDIR -> modes.put(path, NEW_MODE) == null;
          case SETATTR -> modes.put(path, request.mode()) != request.mode();
          case RENAME ->
              modes.remove(path) != null && modes.put(request.destination(), NEW_MODE) == null;
          case DELETE -> modes.remove(path) != null;
        });
  }
}
