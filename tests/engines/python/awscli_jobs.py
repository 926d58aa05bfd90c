"""The aws command."""

from s3_place import Results, S3Place


def everyday_commands(place: S3Place) -> Results:
    def s3(line: str, exit_code: int = 0) -> list[str]:
        return place.run("aws", ["s3", *line.replace("URL", place.url).split()], {"AWS_MAX_ATTEMPTS": "1"}, exit_code)

    place.write_tree("up")
    yield sorted(s3("sync --no-progress up URL/t"))
    yield s3("ls URL/t/")
    yield s3("ls --recursive --summarize --page-size 4 URL/t/")
    (place.local / "up/z/deep/f").unlink()
    (place.local / "up/c+d").write_text("longer than before")
    yield sorted(s3("sync --no-progress --delete up URL/t"))
    # A multipart copy also reads the tags of its source.
    yield sorted(s3("mv --no-progress --recursive URL/t URL/moved"))
    s3("sync URL/moved down")
    assert place.read_tree("down") == place.read_tree("up")
    yield s3("ls URL/")
    yield sorted(s3("rm --recursive URL/"))
    yield s3("ls URL/", exit_code=1)


GATEWAY_JOBS = {"sync, ls, mv and rm": everyday_commands}
