"""pandas, which takes URLs and storage options."""

import pandas


def frame(start, stop):
    return pandas.DataFrame({"id": range(start, stop), "day": [i % 2 for i in range(start, stop)]})


def read(reader, directory, name, **arguments):
    return sorted(reader(f"{directory.url}/{name}", storage_options=directory.options, **arguments).astype(int).values.tolist())


def formats(place):
    results = []
    for name, writer, reader in [("a.parquet", "to_parquet", pandas.read_parquet), ("a.csv.gz", "to_csv", pandas.read_csv),
                                 ("a.json", "to_json", pandas.read_json), ("a.feather", "to_feather", pandas.read_feather)]:
        for rows in frame(0, 2), frame(2, 6):
            getattr(rows, writer)(f"{place.url}/{name}", storage_options=place.options)
        results += [read(reader, place, name), read(reader, place.store, name)]
    return [*results, place.store.files()]


def partitions(place):
    for rows in frame(0, 4), frame(4, 8):
        rows.to_parquet(place.url + "/t", partition_cols=["day"], storage_options=place.options)
    stored = read(pandas.read_parquet, place.store, "t")  # This fails if a partition has a directory marker.
    return [read(pandas.read_parquet, place, "t", filters=[("day", "=", 1)]), stored]


def leader_kill(place):
    class Killing:
        """pandas formats this value after it has opened the file."""

        def __str__(self):
            place.kill_leader()
            return "7"

    pandas.DataFrame({"id": [1, Killing(), 3]}).to_csv(place.url + "/a.csv", storage_options=place.options)
    return [read(pandas.read_csv, place, "a.csv"), read(pandas.read_csv, place.store, "a.csv"), place.store.files()]


READING_JOBS = {"a partitioned table": lambda directory: read(pandas.read_parquet, directory, "")}

JOBS = {
    "four formats, each written twice": formats,
    "appends to a partitioned table": partitions,
    "leader kill during to_csv": leader_kill,
}
