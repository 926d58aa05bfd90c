"""The Spark driver of spark_stream.py. It writes each file's path to Spark's exactly-once file sink."""
import sys

from pyspark.sql import SparkSession

from cadastre_fsspec.spark import CadastreFiles


def main(source: str, directory: str, masters: str, endpoint: str, s3a: str, output: str) -> None:
    spark = SparkSession.builder.master("local[1]").config(map={
        "spark.ui.enabled": "false", "spark.driver.extraClassPath": s3a, "spark.driver.extraJavaOptions": "-XX:TieredStopAtLevel=1",
        "spark.hadoop.fs.s3a.endpoint": endpoint, "spark.hadoop.fs.s3a.endpoint.region": "us-east-1",
        "spark.hadoop.fs.s3a.path.style.access": "true"}).getOrCreate()
    if source == "cadastre":
        spark.dataSource.register(CadastreFiles)
        files = spark.readStream.format("cadastre-files").options(masters=masters, includeExisting=True).load(f"/lake/{directory}")
    else:
        schema = "path string, modificationTime timestamp, length long, content binary"
        reader = spark.readStream.format("binaryFile").schema(schema).option("recursiveFileLookup", True)
        files = reader.load(f"s3a://lake/{directory}")
    writer = files.select("path").coalesce(1).writeStream.format("text").trigger(processingTime="1 second")
    writer.option("checkpointLocation", f"{output}/checkpoint").start(f"{output}/rows").awaitTermination()


if __name__ == "__main__":
    main(*sys.argv[1:])
