"""Finds the addresses, the token and the certificate of a ring."""

from __future__ import annotations

import os
import re
import ssl
import time
from collections.abc import Sequence
from pathlib import Path
from typing import TypeAlias
from urllib.parse import urlsplit

from .errors import ConfigurationError

StrPath: TypeAlias = "str | os.PathLike[str]"
Source: TypeAlias = "StrPath | Sequence[str] | None"

_RELOAD_INTERVAL = 2.0
_PROFILE_KEYS = {"node", "ca", "token-file", "ring-key"}


class Settings:
    """The addresses and credentials. The files of the token and the certificate are reread while they are in use."""

    def __init__(self, source: Source, token: str | None, ca: StrPath | None) -> None:
        environment = {name: value for name, value in os.environ.items() if value}
        self._token_file: Path | None = None
        self._ca_file = Path(ca) if ca else None
        source = source or environment.get("KRINGLE_PROFILE") or _addresses(environment.get("KRINGLE_NODE", ""))
        if isinstance(source, str) and "://" in source:
            source = _addresses(source)
        if isinstance(source, (str, os.PathLike)):
            source = self._read_profile(Path(source))
        else:
            token = token or environment.get("KRINGLE_TOKEN")
            if "KRINGLE_TOKEN_FILE" in environment:
                self._token_file = Path(environment["KRINGLE_TOKEN_FILE"])
            if not ca and "KRINGLE_CA" in environment:
                self._ca_file = Path(environment["KRINGLE_CA"])
        if not source:
            raise ConfigurationError(
                "no ring is named: pass the client folder from 'kringle init' or a URL, "
                "or set KRINGLE_PROFILE or KRINGLE_NODE"
            )
        self.urls = [_url(address, "https" if self._ca_file else "http") for address in source]
        if token:
            self._token_file = None
        self._token = _checked_token(token or "")
        self._authority: str | None = None
        self._read_at = time.monotonic()
        self._load()

    def _read_profile(self, path: Path) -> list[str]:
        file = path / "client.profile" if path.is_dir() else path
        hint = "pass the folder 'client' that 'kringle init' writes, or a URL such as https://host:7070"
        values = _properties(_read(file, hint))
        if "node" not in values:
            raise ConfigurationError(f"{file} is not a profile: {hint}")
        if not values.keys() <= _PROFILE_KEYS:
            # The key is not quoted: it may be a token that was pasted by mistake.
            raise ConfigurationError(f"{file} has an unknown key: it may set only node, ca, token-file and ring-key")
        if "token-file" in values:
            self._token_file = file.resolve().parent / values["token-file"]
        if "ca" in values and not self._ca_file:
            self._ca_file = file.resolve().parent / values["ca"]
        return _addresses(values["node"])

    def _load(self) -> None:
        if self._token_file:
            self._token = _checked_token(_read(self._token_file, "it must hold a token")) or self._token
        authority = _read(self._ca_file, "it must be the ring's certificate, ring.crt") if self._ca_file else ""
        if authority != self._authority:
            try:
                self.tls = ssl.create_default_context(cafile=self._ca_file)
            except OSError as failure:
                raise ConfigurationError(f"{self._ca_file} holds no certificate: pass the ring's ring.crt") from failure
            self._authority = authority

    def token(self, *, reread: bool = False) -> str:
        """Returns the current token; empty if there is none."""
        if reread or time.monotonic() - self._read_at > _RELOAD_INTERVAL:
            self._read_at = time.monotonic()
            try:
                self._load()
            except ConfigurationError:
                # The file is being replaced, and what it held before is still valid.
                return self._token
        return self._token


def _addresses(text: str) -> list[str]:
    return [address.strip() for address in text.split(",") if address.strip()]


def _properties(text: str) -> dict[str, str]:
    """Reads Java properties, as the command line does."""
    joined = re.sub(r"\\\n[ \t]*", "", re.sub(r"(?m)^[ \t]*[#!].*", "", text))
    pairs = re.findall(r"(?m)^[ \t]*([^\s=:]+)[ \t]*[=:]?(.*)", joined)
    return {name: re.sub(r"\\(.)", r"\1", value.strip()) for name, value in pairs}


def _read(file: Path, hint: str) -> str:
    try:
        return file.read_text(encoding="utf-8-sig")
    except UnicodeDecodeError:
        raise ConfigurationError(f"{file} is not UTF-8: {hint}") from None
    except OSError as failure:
        raise ConfigurationError(f"cannot read {file} ({failure.strerror}): {hint}") from failure


def _checked_token(text: str) -> str:
    token = text.strip()
    if not (token.isascii() and token.isprintable()):
        raise ConfigurationError("the token is malformed: pass the one line that 'kringle token create' prints")
    return token


def _url(address: str, scheme: str) -> str:
    url = address if "://" in address else f"{scheme}://{address}"
    try:
        parts = urlsplit(url)
        if parts.scheme in ("http", "https") and parts.hostname and parts.port != 0 and not parts.username:
            return f"{parts.scheme}://{parts.netloc}{parts.path.rstrip('/')}"
    except ValueError:
        pass
    raise ConfigurationError(f"{address.rpartition('@')[2]!r} is not an address: write it as https://host:7070")
