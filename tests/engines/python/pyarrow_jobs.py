"""PyArrow, which takes paths and a file system: that of fsspec, or its own for S3."""

import pyarrow
from pyarrow import dataset, fs, parquet

from s3_place import LARGE, Results, S3Place


def table(ids):
    return pyarrow.table({"id": ids, "day": [i % 2 for i in ids]})


def read(directory):
    rows = dataset.dataset(directory.path, filesystem=directory.fs, partitioning="hive").to_table()
    return rows.sort_by("id").to_pydict()


def read_store(place):
    """File by file, because PyArrow fails on the directory markers that s3fs lists."""
    return [parquet.read_table(place.store.path + name, filesystem=place.store.fs, partitioning=None).to_pydict()
            for name in place.store.files()]


def replace_partition(place):
    for ids in [0, 1, 2, 3], [5, 7]:
        dataset.write_dataset(table(ids), place.path, filesystem=place.fs, format="parquet", partitioning=["day"],
                              partitioning_flavor="hive", basename_template=f"from-{ids[0]}-{{i}}.parquet",
                              existing_data_behavior="delete_matching")
    return [read(place), read_store(place), place.store.files()]


def file_system(place):
    arrow = fs.PyFileSystem(fs.FSSpecHandler(place.fs))
    parquet.write_table(table([0, 1]), place.path + "/a", filesystem=arrow)
    arrow.copy_file(place.path + "/a", place.path + "/b")
    arrow.copy_file(place.path + "/a", place.path + "/d?c")
    arrow.move(place.path + "/a", place.path + "/d")
    arrow.delete_file(place.path + "/b")
    infos = arrow.get_file_info([f"{place.path}/{name}" for name in ("a", "b", "d?c", "d")])
    return [[(info.type.name, info.size) for info in infos], read_store(place), place.store.files()]


def leader_kill(place):
    with parquet.ParquetWriter(place.path + "/a.parquet", table([0]).schema, filesystem=place.fs) as writer:
        writer.write_table(table([0, 1]))
        place.kill_leader()
        writer.write_table(table([2, 3]))
    return [read(place), read_store(place), place.store.files()]


def native_s3(place: S3Place) -> Results:
    s3 = fs.S3FileSystem(endpoint_override=place.endpoint, access_key=place.key, secret_key=place.secret, region="us-east-1")
    root = f"{place.bucket}/{place.prefix}"

    def tree() -> list[tuple[str, str, int]]:
        infos = s3.get_file_info(fs.FileSelector(root, recursive=True))
        return sorted((info.path.removeprefix(root), info.type.name, info.size) for info in infos)

    for ids in [0, 1, 2, 3], [5, 7]:
        dataset.write_dataset(table(ids), root + "t", filesystem=s3, format="parquet", partitioning=["day"],
                              partitioning_flavor="hive", basename_template=f"from-{ids[0]}-{{i}}.parquet",
                              existing_data_behavior="delete_matching")
        yield dataset.dataset(root + "t", filesystem=s3, partitioning="hive").to_table().sort_by("id").to_pydict()
    s3.create_dir(root + "empty/below")
    with s3.open_output_stream(root + "a b+c") as out:
        out.write(LARGE)
    s3.copy_file(root + "a b+c", root + "copies/ü?")
    s3.move(root + "a b+c", root + "moved")
    assert s3.open_input_file(root + "moved").read() == LARGE
    yield [s3.get_file_info(root + name).type.name for name in ("a b+c", "copies", "empty/below", "moved", "mov")]
    yield tree()
    s3.delete_dir(root + "t")
    s3.delete_file(root + "copies/ü?")
    yield tree()


GATEWAY_JOBS = {"datasets, directories, copy, move and delete": native_s3}

JOBS = {
    "write_dataset replaces a partition": replace_partition,
    "copy, move and delete": file_system,
    "leader kill between row groups": leader_kill,
}
