"""rclone, which lists with ListObjects V1 for the provider "Other", and with V2 for "Minio"."""

from functools import partial

from s3_place import Results, S3Place


def everyday_commands(provider: str, place: S3Place) -> Results:
    settings = {"RCLONE_S3_PROVIDER": provider, "RCLONE_S3_ENDPOINT": place.endpoint, "RCLONE_S3_ACCESS_KEY_ID": place.key,
                "RCLONE_S3_SECRET_ACCESS_KEY": place.secret, "RCLONE_S3_UPLOAD_CUTOFF": "6M", "RCLONE_S3_LIST_CHUNK": "4",
                "RCLONE_RETRIES": "1", "RCLONE_LOW_LEVEL_RETRIES": "1"}

    def rclone(line: str) -> list[str]:
        return sorted(place.run("rclone", line.replace("URL", f":s3:{place.bucket}/{place.name}").split(), settings))

    place.write_tree("up")
    # Without an earlier listing, rclone first sends CreateBucket.
    rclone("copyto up/z0 URL/single")
    rclone("sync up URL/t")
    yield rclone("lsf -R --format psh URL")
    (place.local / "up/z/deep/f").unlink()
    (place.local / "up/c+d").write_text("longer than before")
    yield rclone("sync --combined - up URL/t")
    rclone("move URL/t URL/moved")
    rclone("check --fast-list up URL/moved")
    rclone("copy URL/moved down")
    assert place.read_tree("down") == place.read_tree("up")
    rclone("touch --timestamp 2020-01-02T03:04:05 URL/single")
    yield rclone("lsf -R --files-only --min-age 1y URL")
    yield rclone("size URL")
    rclone("purge URL/moved")
    yield rclone("lsf -R URL")


GATEWAY_JOBS = {f"sync, check, move and purge as provider {name}": partial(everyday_commands, name) for name in ("Other", "Minio")}
