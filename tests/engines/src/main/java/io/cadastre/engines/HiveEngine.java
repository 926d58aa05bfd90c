package io.cadastre.engines;

import java.util.List;

/** Hive's driver with local MapReduce, through the Hadoop jar and through the gateway. */
record HiveEngine(HiveServer hive, Cluster cluster) implements Engine {
  private static final String NAME = "MSCK REPAIR, INSERT, CTAS and DROP";
  private static final List<String> EXPECTED =
      List.of("[6]", "[3, 1]", "[19]", "[19]", "left in the store: false");

  @Override
  public List<Job> jobs() {
    return List.of(new Job(NAME, place -> tables(place, place.url())).expecting(EXPECTED));
  }

  @Override
  public List<Job> gatewayJobs() {
    return List.of(new Job(NAME, place -> tables(place, place.storeUrl())).expecting(EXPECTED));
  }

  private List<String> tables(Place place, String url) throws Exception {
    String table = place.name().replace('-', '_');
    BareStores.write(place.storeUrl() + "/t/day=0/f", "1\n2\n3\n");
    cluster.load(place.namespacePath());
    hive.execute(
        "CREATE EXTERNAL TABLE %s (id int) PARTITIONED BY (day int) LOCATION '%s/t'"
            .formatted(table, url));
    hive.execute("MSCK REPAIR TABLE " + table);
    String found = hive.execute("SELECT sum(id) FROM " + table);
    hive.execute("INSERT INTO " + table + " PARTITION (day = 1) VALUES (9)");
    String counts = hive.execute("SELECT count(*) FROM " + table + " GROUP BY day");
    hive.execute("INSERT OVERWRITE TABLE " + table + " PARTITION (day = 0) VALUES (10)");
    String overwritten = hive.execute("SELECT sum(id) FROM " + table);
    hive.execute(
        "CREATE TABLE %s_copy LOCATION '%s/copy' AS SELECT * FROM %1$s".formatted(table, url));
    String copied = hive.execute("SELECT sum(id) FROM " + table + "_copy");
    hive.execute("DROP TABLE " + table + "_copy");
    return List.of(
        found,
        counts,
        overwritten,
        copied,
        "left in the store: " + BareStores.exists(place.storeUrl() + "/copy"));
  }

  @Override
  public void close() {
    hive.close();
  }
}
