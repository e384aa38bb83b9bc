"""Writes to TsdbServer while shapes.py queries it."""
import http.client
import itertools
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from measure import read_bodies

END_NS = 1_767_225_600 * 10**9  # of the generated tables
BACKLOG_NS = END_NS - 7 * 86_400 * 10**9
ROWS_PER_SECOND = 1000
ROWS_PER_REQUEST = 100


class Writer:
    """Repeats a table's rows with new times after its end, and sends as many rows of a week before to the table "backlog"."""

    def __init__(self, address, bodies):
        self.lines = []  # those that the table has got
        self.rows_per_second = 0
        self._server = http.client.HTTPConnection(address)
        self._source = itertools.cycle(itertools.chain.from_iterable(read_bodies(bodies)))
        self._has_written = threading.Event()
        self._is_stopping = threading.Event()

    def __enter__(self):
        self._task = ThreadPoolExecutor(1).submit(self._run)
        return self

    def __exit__(self, *_):
        self._is_stopping.set()
        self._task.result()

    def wait(self):
        """Returns after the next write, or raises the writer's error."""
        self._has_written.clear()
        while not self._has_written.wait(1):
            if self._task.done():
                self._task.result()

    def _run(self):
        start = time.perf_counter()
        while not self._is_stopping.wait(start + len(self.lines) / ROWS_PER_SECOND - time.perf_counter()):
            rows = range(len(self.lines), len(self.lines) + ROWS_PER_REQUEST)
            lines = [f"{next(self._source).rpartition(' ')[0]} {END_NS + row * 10**9 // ROWS_PER_SECOND}" for row in rows]
            self._send(lines)
            self._send(f"backlog,logger=l{row % 10} bar={row % 97 / 10} {BACKLOG_NS + row * 10**9}" for row in rows)
            self.lines += lines
            self._has_written.set()
        self.rows_per_second = len(self.lines) / (time.perf_counter() - start)

    def _send(self, lines):
        self._server.request("POST", "/write?db=bench&precision=ns", "\n".join(lines).encode())
        response = self._server.getresponse()
        content = response.read()
        if response.status != 204:
            raise OSError(f"A write failed with status {response.status}: {content.decode()}")
