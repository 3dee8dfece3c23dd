"""Notes where the project calls redis-py, where a test waits, and where it crashes. protocol.ts describes the lines. PYTEST_DONT_REWRITE"""

import os
import sys
import threading
import time
from _thread import allocate_lock, get_ident, start_new_thread
from contextlib import suppress
from dis import opmap
from functools import lru_cache
from hashlib import sha1
from io import BytesIO, FileIO
from itertools import count
from json import dumps
from os import F_OK, access, getpid, readlink
from time import clock_gettime, sleep
from types import SimpleNamespace

PATH = os.environ.get("CONCLAVE_EXPLORE_PLACES")
FINDS_WAITS = bool(os.environ.get("CONCLAVE_EXPLORE_WAITS"))
SENT_BYTES_MAX = 16 * 1024
SAMPLE_SECONDS = 0.2
# This is the clock that Node.js uses.
CLOCK = time.CLOCK_MONOTONIC_RAW if sys.platform == "darwin" else time.CLOCK_MONOTONIC
# redis-py repeats a request only within these functions. The last one runs a script.
CALLS = {"execute_command", "execute", "__call__"}
WRITE = "send_packed_command"
WATCHED = CALLS | {WRITE}
# The frames outside these packages belong to the scripts that start them.
LAUNCHERS = {"pluggy", "coverage"}
FOREIGN_FOLDERS = tuple(os.path.realpath(os.path.dirname(file)) + os.sep for file in (threading.__file__, __file__))
# The language itself raises these at a mistake in the code.
CRASHES = (TypeError, AttributeError, NameError, LookupError, ValueError, ArithmeticError)

numbers = count()
call_by_frame, call_by_task = {}, {}


def write(kind, **fields):
    # A program that makes itself a daemon closes all files, so none stays open.
    with FileIO(PATH, "a") as file:
        file.write(dumps({"type": kind, **fields}).encode() + b"\n")


def package_of(frame):
    return str(frame.f_globals.get("__name__")).partition(".")[0]


@lru_cache(maxsize=None)
def project_file(name):
    path = os.path.realpath(name)
    is_foreign = path.startswith(FOREIGN_FOLDERS) or "/site-packages/" in path or "/dist-packages/" in path
    return None if is_foreign or not os.path.isfile(path) else path


def stack_from(frame):
    while frame and package_of(frame) not in LAUNCHERS:
        yield frame
        frame = frame.f_back


def project_frames(stack):
    return frames_at((frame, frame.f_lineno) for frame in stack)


def frames_at(positions):
    return [
        {"file": project_file(code.co_filename), "line": line, "function": "" if code.co_name[0] == "<" else code.co_name}
        for code, line in ((frame.f_code, line) for frame, line in positions if package_of(frame) != "redis")
        if line and project_file(code.co_filename)
    ]


def crashed_at(error):
    """The project's frames of an error that its own code has caused by mistake. For any other error, the list is empty."""
    steps, step = [], error.__traceback__ if isinstance(error, CRASHES) else None
    while step:
        # What the standard library raises is the mistake of its caller.
        if not is_standard(step.tb_frame.f_code.co_filename):
            steps.insert(0, step)
        step = step.tb_next
    positions = [(step.tb_frame, step.tb_lineno) for step in steps]
    if not frames_at(positions[:1]) or steps[0].tb_frame.f_code.co_code[steps[0].tb_lasti] == opmap["RAISE_VARARGS"]:
        return []
    return frames_at(positions)


def is_standard(name):
    return name.startswith("<") or (os.path.realpath(name).startswith(FOREIGN_FOLDERS) and "-packages/" not in name)


def commands_in(packed):
    # Reading an iterator would take the request away from the client, so that raises an error here.
    data = BytesIO(packed if isinstance(packed, bytes) else b"".join(packed[:]))
    for header in data:
        words = [data.read(int(data.readline()[1:]) + 2)[:-2] for _ in range(int(header[1:]))]
        if words[0].upper() in (b"EVAL", b"EVAL_RO"):
            words[1] = sha1(words[1]).hexdigest().encode()
        yield [word[:SENT_BYTES_MAX].decode("latin1") for word in words]


def current_task():
    """Identifies what makes one call at a time: a task of asyncio, a greenlet or a thread."""
    with suppress(KeyError, RuntimeError):
        return id(sys.modules["asyncio"].current_task())
    return id(sys.modules["greenlet"].getcurrent()) if "greenlet" in sys.modules else get_ident()


def is_watched(frame):
    return frame.f_code.co_name in WATCHED and package_of(frame) == "redis"


def note_start(frame):
    call_by_frame[id(frame)] = f"{getpid()}.{next(numbers)}"
    if frame.f_code.co_name != WRITE:
        return
    # A place is never worth failing a test.
    with suppress(Exception):
        stack = list(stack_from(frame))
        call = call_by_frame[id(next(filter(is_watched, reversed(stack))))]
        task, now = (getpid(), current_task()), clock_gettime(CLOCK) * 1000
        if call_by_task.get(task, call) != call:
            write("done", call=call_by_task[task], atMs=now)
        call_by_task[task] = call
        commands = list(commands_in(frame.f_locals["command"]))
        write("sent", call=call, atMs=now, client="redis-py", resends=False, commands=commands, frames=project_frames(stack))
        sampler.start()


def on_start(code, offset):
    frame = sys._getframe(1)
    return note_start(frame) if is_watched(frame) else sys.monitoring.DISABLE


def on_call(frame, event, argument):
    # A coroutine that resumes is past its first line.
    if event == "call" and is_watched(frame) and frame.f_lineno == frame.f_code.co_firstlineno:
        note_start(frame)


def awaiting_frames(stack):
    """The frames of the coroutine for which an event loop on the stack runs, if that is suspended."""
    frames = []
    for frame in stack:
        if frame.f_code.co_name == "run_until_complete" and package_of(frame) == "asyncio":
            coroutine = frame.f_locals["future"].get_coro()
            while getattr(coroutine, "cr_frame", None) and not coroutine.cr_running:
                frames.insert(0, coroutine.cr_frame)
                coroutine = coroutine.cr_await
    return frames


class Sampler:
    """Keeps noting where the test stands, since one that hangs is killed without a warning."""

    def __init__(self):
        self.pid = self.test_thread = self.running = None
        if FINDS_WAITS and hasattr(os, "register_at_fork"):
            # Python warns of a fork while another thread runs, and a suite may turn warnings into errors.
            os.register_at_fork(before=self.stop)

    def start(self):
        if FINDS_WAITS and self.pid != getpid():
            self.pid = getpid()
            self.running = SimpleNamespace(stop=allocate_lock(), task=None)
            self.running.stop.acquire()
            # Tests that count or join the threads of `threading` do not see this one.
            start_new_thread(self.run, (self.running,))

    def stop(self):
        """Waits until the thread has gone. The next request starts another."""
        if self.pid != getpid():
            return
        running, self.pid = self.running, None
        running.stop.release()
        with suppress(Exception):
            self.sample()
        while running.task is None or access(running.task, F_OK):
            sleep(0.001)

    def run(self, running):
        task = ""
        with suppress(Exception):
            task = "/proc/" + readlink("/proc/thread-self")
        while not running.stop.acquire(timeout=SAMPLE_SECONDS):
            with suppress(Exception):
                self.sample()
        running.task = task

    def sample(self):
        pid, thread = self.test_thread or (None, threading.main_thread().ident)
        stack = list(stack_from(sys._current_frames()[thread]))
        frames = project_frames(awaiting_frames(stack)) or project_frames(stack)
        if frames:
            write("waiting", isTest=pid == getpid(), frames=frames)


sampler = Sampler()


def follow_test():
    if PATH:
        sampler.test_thread = (getpid(), get_ident())
        sampler.start()
        start_tracing()


def start_tracing():
    if PATH and not hasattr(sys, "monitoring"):
        # A thread has only one trace function, and coverage.py needs that.
        sys.setprofile(on_call)
        threading.setprofile(on_call)


def pause_tracing():
    """Saves the cost of tracing until a test begins."""
    if sys.getprofile() is on_call:
        sys.setprofile(None)


if PATH and hasattr(sys, "monitoring"):
    # Python reserves this number for no kind of tool, but another may have taken it.
    TOOL = 4
    with suppress(ValueError):
        sys.monitoring.use_tool_id(TOOL, "conclave")
        sys.monitoring.register_callback(TOOL, sys.monitoring.events.PY_START, on_start)
        sys.monitoring.set_events(TOOL, sys.monitoring.events.PY_START)
start_tracing()
