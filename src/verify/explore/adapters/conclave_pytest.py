"""The adapter of `conclave explore` for pytest. docs/ADAPTERS.md has the protocol. PYTEST_DONT_REWRITE"""

import functools
import inspect
import os
import re
import socket
import unittest
from collections import Counter
from contextlib import contextmanager
from json import dumps, load
from os import getpid

import pytest

SOCKET_VARIABLE = "CONCLAVE_EXPLORE_SOCKET"
# Every test runs once, in this process, whatever failed before it or in the last run.
OPTIONS = dict(numprocesses=0, dist="no", tx=[], maxfail=0, reruns=0, force_reruns=0, stepwise=False, lf=False,
               failedfirst=False, forked=False)


@pytest.hookimpl(hookwrapper=True)
def pytest_load_initial_conftests(early_config):
    # pytest-cov starts here. It slows the tests, and its threshold fails a partial run.
    if os.environ.get(SOCKET_VARIABLE):
        early_config.known_args_namespace.cov_source = []
    yield


@pytest.hookimpl(hookwrapper=True)
def pytest_cmdline_main(config):
    path = os.environ.pop(SOCKET_VARIABLE, None)
    if not path:
        yield
        return
    options = vars(config.option)
    options.update((name, value) for name, value in OPTIONS.items() if name in options)
    for name in ("randomly_seed", "random_order_seed"):
        if str(options.get(name)).startswith("default"):
            options[name] = 1 if name == "randomly_seed" else "default:1"
    with socket.socket(socket.AF_UNIX) as connection, connection.makefile("rb") as answers:
        connection.settimeout(None)
        connection.connect(path)
        adapter = Adapter(connection, answers)
        config.pluginmanager.register(adapter)
        yield
        # Closing would not do while a fork has the socket.
        if getpid() == adapter.pid:
            connection.shutdown(socket.SHUT_RDWR)
    os.environ[SOCKET_VARIABLE] = path


def describe(error):
    lines = []
    while error is not None and len(lines) < 10:
        try:
            lines.append(f"{type(error).__name__}: {error}")
        except Exception:
            lines.append(type(error).__name__)
        error = error.__cause__ or error.__context__
    return re.sub(r"\x1b\[[0-9;]*m", "", "\n".join(lines))[:4000]


class Adapter:
    def __init__(self, connection, answers):
        # Tests may patch the socket class.
        self.write, self.answers = connection.sendall, answers
        self.pid, self.ids, self.uses, self.outcome, self.wanted = getpid(), {}, Counter(), None, None
        if os.environ.get("CONCLAVE_EXPLORE_TESTS"):
            with open(os.environ["CONCLAVE_EXPLORE_TESTS"], encoding="utf-8") as file:
                self.wanted = {(test["file"], test["name"]) for test in load(file)}
            self.files = {file for file, _ in self.wanted}
        self.send("hello", version=1, runner="pytest")

    def send(self, kind, **fields):
        if getpid() != self.pid:
            return
        try:
            self.write(dumps({"type": kind, **fields}).encode() + b"\n")
            if self.answers.readline():
                return
        except ConnectionError:
            pass
        os.write(2, b"The connection to conclave explore has closed, so the tests stop.\n")
        os._exit(1)

    def pytest_sessionstart(self, session):
        # Failures under faults must not count for the user's next --last-failed.
        for name in ("lfplugin", "nfplugin"):
            session.config.pluginmanager.set_blocked(name)

    @pytest.hookimpl(tryfirst=True)
    def pytest_make_collect_report(self, collector):
        """Keeps a file without a selected test from being imported, even if the command names it."""
        if self.wanted is None or not isinstance(collector, pytest.File) or isinstance(collector, pytest.Package):
            return None
        # pytest stops if it does not find a test that the command names.
        is_searched = any(f"{collector.path.name}::" in argument for argument in collector.config.args)
        if is_searched or os.path.realpath(collector.path) in self.files:
            return None
        return pytest.CollectReport(collector.nodeid, "passed", None, [])

    def pytest_itemcollected(self, item):
        file, name = os.path.realpath(item.path), item.nodeid.partition("::")[2] or item.name
        self.uses[file, name] += 1
        self.ids[item] = (file, name if self.uses[file, name] == 1 else f"{name} #{self.uses[file, name]}")
        if item.get_closest_marker("flaky") and item.config.pluginmanager.hasplugin("rerunfailures"):
            item.add_marker(pytest.mark.flaky(reruns=0), append=False)

    @pytest.hookimpl(trylast=True)
    def pytest_collection_modifyitems(self, items):
        for item in items:
            if item not in self.ids:
                self.pytest_itemcollected(item)
        if self.wanted is not None:
            items[:] = [item for item in items if self.ids[item] in self.wanted]

    @pytest.hookimpl(hookwrapper=True, tryfirst=True)
    def pytest_runtest_protocol(self, item):
        file, name = self.ids[item]
        self.outcome, self.has_begun = None, False
        self.send("setup", file=file, name=name)
        yield
        self.send("end", **(self.outcome or {"result": "passed"}))

    @contextmanager
    def body(self):
        # A plugin may repeat a test in spite of the options.
        is_first, self.has_begun = not self.has_begun, True
        if is_first:
            self.send("body")
        try:
            yield
        finally:
            if is_first:
                self.send("teardown")

    @pytest.hookimpl(hookwrapper=True, trylast=True)
    def pytest_runtest_call(self, item):
        if not issubclass(getattr(item, "cls", None) or object, unittest.TestCase):
            with self.body():
                yield
            return
        # unittest calls setUp and tearDown within this phase, so the body is only the method.
        method = item.obj

        @functools.wraps(method)
        async def coroutine(*args, **kwargs):
            with self.body():
                return await method(*args, **kwargs)

        instance = item.instance
        wrapper = coroutine if inspect.iscoroutinefunction(method) else self.body()(method)
        # pytest 7 finds the instance through the method.
        wrapper.__self__ = instance
        item.obj = wrapper
        setattr(instance, item.name, wrapper)
        yield
        item.obj = method

    @pytest.hookimpl(hookwrapper=True, tryfirst=True)
    def pytest_runtest_makereport(self, call):
        report = (yield).get_result()
        if self.outcome:
            return
        if report.skipped or hasattr(report, "wasxfail"):
            self.outcome = {"result": "skipped"}
        elif report.failed:
            message = describe(call.excinfo.value if call.excinfo else AssertionError(report.longrepr))
            is_timeout = re.match(r"Failed: Timeout \(?>", message)
            self.outcome = {"result": "timeout" if is_timeout else "failed", "message": message}

    def pytest_sessionfinish(self, session):
        if self.wanted is not None and session.exitstatus == pytest.ExitCode.NO_TESTS_COLLECTED:
            session.exitstatus = pytest.ExitCode.OK
