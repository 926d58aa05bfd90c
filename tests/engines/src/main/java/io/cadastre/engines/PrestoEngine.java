package io.cadastre.engines;

import io.cadastre.engines.TrinoCatalogs.Route;
import io.cadastre.engines.TrinoCatalogs.Session;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;

/** Presto's Hive connector with a Thrift metastore. Only the gateway serves it. */
record PrestoEngine(PrestoServer presto, TrinoCluster trino, Cluster cluster, PrintStream figures)
    implements Engine {
  private static final String COPY =
      "CREATE TABLE copy WITH (format = 'PARQUET', partitioned_by = ARRAY['day']) AS SELECT * FROM t";

  @Override
  public List<Job> jobs() {
    return List.of(new Job("its Hadoop is refused", this::oldHadoop).expecting(List.of("refused")));
  }

  @Override
  public List<Job> gatewayJobs() {
    return List.of(
        new Job("INSERT, CTAS, DROP and the same CTAS", this::tables)
            .expecting(List.of("[3,6]", "[5,21]", "[5,21]")),
        new Job("a file that was replaced in the store", this::replaced)
            .expecting(List.of("[4]", "refused", "[102]")),
        new Job("Spark writes beside Presto and Trino, with a leader kill", this::outsideWriter)
            .expecting(List.of())
            .onMountAtStorePath());
  }

  private List<String> oldHadoop(Place place) throws Exception {
    // Creating the schema is the first use of the file system.
    Session sql = statement -> presto.session("jar", place, place.url()).execute(statement);
    return List.of(refusal(sql, "CREATE TABLE t AS SELECT 1 id", "needs Hadoop 3.3.4 or later"));
  }

  private List<String> tables(Place place) throws Exception {
    Session sql = presto.session("gateway", place, place.storeUrl());
    BareStores.write(place.storeUrl() + "/t/day=0/f", "1\n2\n3\n");
    cluster.load(place.namespacePath());
    sql.execute(
        "CREATE TABLE t (id int, day int) WITH (format = 'TEXTFILE', partitioned_by = ARRAY['day'], external_location = 'ROOT/t')");
    sql.execute("CALL system.sync_partition_metadata('SCHEMA', 't', 'FULL')");
    String found = sql.execute("SELECT count(*), sum(id) FROM t");
    sql.execute("INSERT INTO t VALUES (7, 0), (8, 7)");
    sql.execute(COPY);
    String copied = sql.execute("SELECT count(*), sum(id) FROM copy");
    sql.execute("DROP TABLE copy");
    sql.execute(COPY);
    return List.of(found, copied, sql.execute("SELECT count(*), sum(id) FROM copy"));
  }

  private List<String> replaced(Place place) throws Exception {
    Session sql = presto.session("gateway", place, place.storeUrl());
    BareStores.write(place.storeUrl() + "/t/f1", "1\n".repeat(2));
    BareStores.write(place.storeUrl() + "/t/f2", "1\n".repeat(2));
    cluster.cache(place.namespacePath());
    sql.execute("CREATE TABLE t (id int) WITH (format = 'TEXTFILE', external_location = 'ROOT/t')");
    String query = "SELECT count(*) FROM t";
    String before = sql.execute(query);
    BareStores.write(place.storeUrl() + "/t/f2", "1\n".repeat(100));
    return List.of(before, refusal(sql, query, "StaleListing"), sql.execute(query));
  }

  private static String refusal(Session sql, String statement, String reason) throws Exception {
    try {
      return sql.execute(statement);
    } catch (IOException e) {
      return e.getMessage().contains(reason) ? "refused" : e.getMessage();
    }
  }

  private List<String> outsideWriter(Place place) throws Exception {
    Manual manual =
        new Manual(cluster.checkout().resolve("docs/clients/trino.md"), cluster.masters());
    Map<String, Session> engines =
        Map.of(
            "Presto", presto.session("gateway", place, place.storeUrl()),
            "Trino", new TrinoCatalogs(trino, manual).hive(Route.GATEWAY, place));
    return new OutsideWriterRace(place, figures).run(engines);
  }

  @Override
  public void close() {
    presto.close();
    trino.close();
  }
}
