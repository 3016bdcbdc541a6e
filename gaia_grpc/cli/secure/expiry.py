"""Tells how long the certificates of a secure cluster are still valid."""

import asyncio
from collections.abc import Iterable
from datetime import UTC, datetime

lazy from cryptography import x509

from gaia_grpc.common.credentials import Credentials
from gaia_grpc.common.tls_look import shown_certificate

LOOK_TIMEOUT_S = 2.0


async def shown_certificates(addresses: Iterable[str]) -> dict[str, x509.Certificate]:
    """Returns the certificate of each address that shows one."""
    looks = {address: shown_certificate(address, LOOK_TIMEOUT_S) for address in set(addresses)}
    shown = await asyncio.gather(*looks.values(), return_exceptions=True)
    return {
        address: x509.load_der_x509_certificate(each)
        for address, each in sorted(zip(looks, shown, strict=True))
        if isinstance(each, bytes)
    }


async def days_left(addresses: Iterable[str], credentials: Credentials) -> int | None:
    """Returns the days until the first of them ends: the CA, or what a peer shows to clients.

    A peer that does not answer is left out; without any certificate the answer is None.
    """
    found = list((await shown_certificates(addresses)).values())
    if credentials.ca:
        found += x509.load_pem_x509_certificates(credentials.ca)
    today = datetime.now(UTC)
    return min(((each.not_valid_after_utc - today).days for each in found), default=None)
