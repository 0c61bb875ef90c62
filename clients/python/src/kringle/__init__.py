"""The client for Kringle.

Example:
    async with kringle.connect("ring/client") as ring:
        await ring.store.increment("visits")

`kringle.blocking` has the same API without asyncio. The library logs to the logger ``kringle``.
"""

from ._types import Text
from ._version import __version__
from .blobs import Blob, Blobs
from .caches import Cache
from .client import Client, connect
from .entities import Command, Entities
from .errors import (
    AccessError,
    ClosedError,
    CodecError,
    ConfigurationError,
    ConflictError,
    DeclineError,
    FencedError,
    HandlerError,
    InvalidError,
    KringleError,
    LeaseLostError,
    LeaseTakenError,
    MissedMessagesError,
    NonRetryableError,
    NotFoundError,
    OutcomeUnknownError,
    OverloadedError,
    RetryAfterError,
    ServiceError,
    UnavailableError,
)
from .indexes import FieldType, FieldValue, IndexStatus, Mismatch
from .leases import Lease
from .records import DELETE, Delete, Page, Record, Records
from .services import Call, Service
from .tasks import Queue, Task, TaskStatus
from .topics import Message, SeekResult, Start, Subscription, Topic
from .transactions import Transaction
from .watches import Change, Watch
from .workers import Delivery, Handler, Worker

__all__ = [
    "DELETE",
    "AccessError",
    "Blob",
    "Blobs",
    "Cache",
    "Call",
    "Change",
    "Client",
    "ClosedError",
    "CodecError",
    "Command",
    "ConfigurationError",
    "ConflictError",
    "DeclineError",
    "Delete",
    "Delivery",
    "Entities",
    "FencedError",
    "FieldType",
    "FieldValue",
    "Handler",
    "HandlerError",
    "IndexStatus",
    "InvalidError",
    "KringleError",
    "Lease",
    "LeaseLostError",
    "LeaseTakenError",
    "Message",
    "Mismatch",
    "MissedMessagesError",
    "NonRetryableError",
    "NotFoundError",
    "OutcomeUnknownError",
    "OverloadedError",
    "Page",
    "Queue",
    "Record",
    "Records",
    "RetryAfterError",
    "SeekResult",
    "Service",
    "ServiceError",
    "Start",
    "Subscription",
    "Task",
    "TaskStatus",
    "Text",
    "Topic",
    "Transaction",
    "UnavailableError",
    "Watch",
    "Worker",
    "__version__",
    "connect",
]
