"""Compares what the copies of Shop.java have been promised with what their ring has."""
import collections
import http.client
import re
import urllib.request

from ring import Unavailable, check

# The kinds of KringleException after which docs/guides/kubernetes.md tells an application to retry.
RETRYABLE = {'UNAVAILABLE', 'TIMEOUT', 'OUTCOME_UNKNOWN', 'OVERLOADED'}
OPERATIONS = ('put', 'increment', 'task', 'message')
# The number of operations of each kind that every copy must complete after each step.
PROGRESS = 3
LINE = re.compile(r'shop: ((?:acknowledged|handled|sent|failed) \S+|ended|cannot-start) (.*)')


class Ledger:
    """Reads the logs that match a pattern, including those of deleted pods."""

    def __init__(self, work, pattern, wait):
        self.work, self.pattern, self.wait = work, pattern, wait

    def events(self, *logs):
        events = collections.defaultdict(list)
        for log in logs or sorted(self.work.glob(self.pattern)):
            for event, detail in LINE.findall(log.read_text(errors='replace').rpartition('\n')[0]):
                events[event].append(detail)
        return events

    def failures(self):
        return {event.split()[1]: details for event, details in self.events().items() if event.startswith('failed')}

    def check_failures(self):
        for kind, details in self.failures().items():
            check(kind in RETRYABLE, f'a call failed with {kind}, which is not retryable: {details[0]}')

    def await_progress(self, log):
        def counts():
            self.check_failures()
            events = self.events(log)
            return [len(events[f'acknowledged {operation}']) for operation in OPERATIONS]

        before = counts()
        self.wait(lambda: all(now >= then + PROGRESS for now, then in zip(counts(), before)),
                  f'more acknowledged calls in {log.name}')

    @staticmethod
    def records(address):
        try:
            with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(
                    f'http://{address}:8080/records', timeout=120) as response:
                return dict(line.split() for line in response.read().decode().splitlines())
        except (OSError, http.client.HTTPException) as problem:
            raise Unavailable(repr(problem)) from problem

    def verify(self, logs, address):
        """Checks that the copies with these logs work, and that the copy at an address finds everything."""
        for log in logs:
            self.await_progress(log)
        promised = self.events()
        records = self.wait(lambda: self.records(address), 'a scan of the records')
        lost = [key for key in promised['acknowledged put'] if records.get(key) != key]
        check(not lost, f'{len(lost)} acknowledged writes are lost, such as {lost[:3]}')

        values = [int(value) for value in promised['acknowledged increment']]
        counter, sent = int(records.get('shop/counter', 0)), len(self.events()['sent increment'])
        check(len(set(values)) == len(values), 'two increments returned the same value')
        check(max(values) <= counter <= sent,
              f'the counter is {counter} after {sent} increments, of which one returned {max(values)}')
        for kind in ('task', 'message'):
            self.wait(lambda: set(promised[f'acknowledged {kind}']) <= set(self.events()[f'handled {kind}']),
                      f'every acknowledged {kind} to be handled')
        self.check_failures()
        done = ', '.join(f'{len(promised[f"acknowledged {operation}"])} {operation}s' for operation in OPERATIONS)
        failed = ', '.join(f'{len(details)} {kind}' for kind, details in sorted(self.failures().items()))
        return f'none lost of {done}; failed calls: {failed or "none"}'
