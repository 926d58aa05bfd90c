"""The client of `scripts/bench gateway`. It signs requests in advance, because an SDK would use more CPU than the servers."""
import argparse
import asyncio
import hashlib
import hmac
import os
import re
import socket
import time
from contextlib import suppress
from pathlib import Path
from statistics import median
from threading import Thread
from urllib.parse import quote, urlencode

CALLERS = 64
LARGE_BYTES = 256 << 20
BUFFER = memoryview(bytearray(1 << 20))


def signed(port: int, path: str, query: dict[str, str], method: str = "GET", length: int = 0) -> bytes:
    now = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
    scope = f"{now[:8]}/us-east-1/s3/aws4_request"
    parameters = urlencode(sorted(query.items()), quote_via=quote)
    headers = [f"host:127.0.0.1:{port}", "x-amz-content-sha256:UNSIGNED-PAYLOAD", f"x-amz-date:{now}"]
    names = "host;x-amz-content-sha256;x-amz-date"
    canonical = "\n".join([method, path, parameters, *headers, "", names, "UNSIGNED-PAYLOAD"])
    mac = ("AWS4" + os.environ["AWS_SECRET_ACCESS_KEY"]).encode()
    for part in [*scope.split("/"), f"AWS4-HMAC-SHA256\n{now}\n{scope}\n{hashlib.sha256(canonical.encode()).hexdigest()}"]:
        mac = hmac.digest(mac, part.encode(), "sha256")
    credential = f"{os.environ['AWS_ACCESS_KEY_ID']}/{scope}"
    headers.append(f"authorization:AWS4-HMAC-SHA256 Credential={credential}, SignedHeaders={names}, Signature={mac.hex()}")
    return "\r\n".join([f"{method} {path}?{parameters} HTTP/1.1", *headers, f"content-length:{length}", "", ""]).encode()


def body_length(head: bytes) -> int:
    length = re.search(rb"(?i)content-length: *(\d+)", head)
    if not head.startswith(b"HTTP/1.1 200") or not length:
        raise RuntimeError(f"Unexpected response: {head!r}")
    return int(length[1])


def fetch_all(port: int, requests: list[bytes]) -> tuple[float, list[bytes]]:
    """Returns the seconds, which include connecting, and the bodies."""
    bodies = [b""] * len(requests)
    pending = enumerate(requests)

    async def caller() -> None:
        reader, writer = await asyncio.open_connection("127.0.0.1", port)
        for index, request in pending:
            writer.write(request)
            bodies[index] = await reader.readexactly(body_length(await reader.readuntil(b"\r\n\r\n")))
        writer.close()

    async def callers() -> None:
        await asyncio.gather(*(caller() for _ in requests[:CALLERS]))

    start = time.perf_counter()
    asyncio.run(callers())
    return time.perf_counter() - start, bodies


def discard(connection: socket.socket, length: int) -> None:
    while length > 0:
        received = connection.recv_into(BUFFER[:length])
        if not received:
            raise RuntimeError("The response was cut")
        length -= received


def begin(connection: socket.socket, request: bytes) -> int:
    """Sends a request, and returns the number of unread bytes of its response."""
    connection.sendall(request)
    head, _, body = connection.recv(8192).partition(b"\r\n\r\n")
    return body_length(head) - len(body)


def median_seconds(port: int, path: str, count: int) -> float:
    request, times = signed(port, path, {}), []
    with socket.create_connection(("127.0.0.1", port)) as connection:
        for _ in range(count):
            start = time.perf_counter()
            discard(connection, begin(connection, request))
            times.append(time.perf_counter() - start)
    return median(times)


def keys(body: bytes) -> list[str]:
    return re.findall("<Key>(.*?)</Key>", body.decode())


def listings(store: int, gateway: int, count: int) -> None:
    expected = [""]
    while page := keys(fetch_all(store, [signed(store, "/lake", {"list-type": "2", "start-after": expected[-1]})])[1][0]):
        expected += page
    partitions = sorted({key[:key.rindex("/") + 1] for key in expected[1:]})

    def rounds(port: int, number: int) -> list[float]:
        requests, times = [signed(port, "/lake", {"list-type": "2", "prefix": prefix}) for prefix in partitions], []
        for _ in range(number):
            seconds, bodies = fetch_all(port, requests)
            if keys(b"".join(bodies)) != expected[1:]:
                raise RuntimeError(f"The listings from port {port} are wrong")
            times.append(seconds * 1000)
        return times

    served = rounds(gateway, count // 10)
    warm, bare = median(served[-9:]), median(rounds(store, 6)[-3:])
    print(f"  {len(partitions)} listings by {CALLERS} callers: bare {bare:.0f} ms")
    print(f"  through the gateway: first round {served[0]:.0f} ms, tenth {served[9]:.0f} ms, last rounds {warm:.0f} ms")


def fill(store: int) -> None:
    for path, length in ("/objects", 0), ("/objects/small", 4096), ("/objects/large", LARGE_BYTES):
        with socket.create_connection(("127.0.0.1", store)) as connection:
            begin(connection, signed(store, path, {}, "PUT", length) + bytes(length))


def reads(store: int, gateway: int, count: int) -> None:
    fetch_all(gateway, [signed(gateway, "/objects/small", {})] * (15 * count))
    bare, through = (1000 * median_seconds(port, "/objects/small", 3 * count) for port in (store, gateway))
    print(f"  a GET of 4 KiB: bare {bare:.2f} ms, gateway {through:.2f} ms")
    bare, through = (LARGE_BYTES / 1e6 / median_seconds(port, "/objects/large", 11) for port in (store, gateway))
    print(f"  a GET of 256 MiB: bare {bare:.0f} MB/s, gateway {through:.0f} MB/s")


def serve_large(server: socket.socket) -> None:
    """Stands in for MinIO, whose send buffers for 1,000 readers would exhaust the TCP memory of this machine."""
    with server.accept()[0] as connection, suppress(ConnectionError):
        connection.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, 64 << 10)
        connection.recv(8192)
        connection.sendall(f"HTTP/1.1 200 OK\r\ncontent-length: {LARGE_BYTES}\r\n\r\n".encode())
        for _ in range(LARGE_BYTES // len(BUFFER)):
            connection.sendall(BUFFER)


def slow_readers(store: int, gateway: int, pid: int, count: int) -> None:
    server = socket.create_server(("127.0.0.1", store))
    readers = [socket.create_connection(("127.0.0.1", gateway)) for _ in range(count)]
    for reader in readers:
        Thread(target=serve_large, args=[server], daemon=True).start()
        begin(reader, signed(gateway, "/objects/large", {}))
    for _ in range(10):
        time.sleep(1)
        for reader in readers:
            discard(reader, 32 << 10)
    peak = int(re.findall(r"VmHWM:\s*(\d+)", Path(f"/proc/{pid}/status").read_text())[0]) >> 10
    print(f"  {count} slow readers: peak resident memory {peak} MiB")
    pages = int(re.findall(r"TCP:.* mem (\d+)", Path("/proc/net/sockstat").read_text())[0])
    print(f"  kernel buffers of the store, the gateway and the readers: {pages * os.sysconf('SC_PAGE_SIZE') >> 20} MiB")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("step", choices=["listings", "fill", "reads", "slow"])
    for option in "--store", "--gateway", "--pid", "--count":
        parser.add_argument(option, type=int, required=True)
    given = parser.parse_args()
    socket.setdefaulttimeout(120)
    if given.step == "listings":
        listings(given.store, given.gateway, given.count)
    elif given.step == "fill":
        fill(given.store)
    elif given.step == "reads":
        reads(given.store, given.gateway, given.count)
    else:
        slow_readers(given.store, given.gateway, given.pid, given.count)


if __name__ == "__main__":
    main()
