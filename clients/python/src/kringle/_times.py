"""Times and durations in the forms of ISO 8601 that Java writes and reads."""

from __future__ import annotations

import datetime
import decimal
import re
from typing import TypeVar

Time = TypeVar("Time", datetime.datetime, datetime.date, datetime.time)

Duration = float | datetime.timedelta
"""A number of seconds, or a timedelta."""

_DURATION = re.compile(
    r"(-?)P(?=.)(?:(\d+)Y)?(?:(-?\d+)D)?(?:T(?=.)(?:(-?\d+)H)?(?:(-?\d+)M)?(?:(-?\d+(?:\.\d+)?)S)?)?", re.ASCII
)
# Pydantic writes 365 days as a year.
_SECONDS = (365 * 86400, 86400, 3600, 60, 1)


def seconds(duration: Duration) -> float:
    """Returns a duration that an application has passed."""
    return duration.total_seconds() if isinstance(duration, datetime.timedelta) else duration


def read_time(text: str, to: type[Time]) -> Time:
    """Returns a datetime, date or time. Python 3.10 reads neither Java's ``Z`` and zone names nor its nanoseconds."""
    text = text.partition("[")[0].replace("Z", "+00:00")
    return to.fromisoformat(re.sub(r"\.(\d+)", lambda fraction: "." + fraction[1][:6].ljust(6, "0"), text))


def read_duration(text: str) -> datetime.timedelta:
    """Returns a duration, cut to microseconds."""
    parts = _DURATION.fullmatch(text)
    if not parts:
        raise ValueError(f"{text!r:.40} is not a duration such as 'PT1M30S'")
    total = sum(decimal.Decimal(each or 0) * unit for each, unit in zip(parts.groups()[1:], _SECONDS, strict=True))
    return datetime.timedelta(microseconds=int(total * 1_000_000) * (-1 if parts[1] else 1))


def write_duration(duration: datetime.timedelta) -> str:
    """Returns a duration in hours, minutes and seconds."""
    minutes, micros = divmod(abs(duration) // datetime.timedelta(microseconds=1), 60_000_000)
    rest = f"{micros // 1_000_000}.{micros % 1_000_000:06}".rstrip("0").rstrip(".")
    parts = zip((str(minutes // 60), str(minutes % 60), rest), "HMS", strict=True)
    text = "".join(count + unit for count, unit in parts if count != "0")
    return f"{'-' if duration.days < 0 else ''}PT{text or '0S'}"
