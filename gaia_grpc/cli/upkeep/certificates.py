"""Checks the dates of certificates. Those of a silent peer may tell that its clock is years off."""

from collections.abc import Iterable, Iterator, Sequence
from datetime import datetime

lazy from cryptography import x509

from gaia_grpc.cli.options import run_async
from gaia_grpc.cli.output import counted
from gaia_grpc.cli.upkeep.finding import Finding
from gaia_grpc.common.credentials import Credentials
lazy from gaia_grpc.cli.secure.expiry import days_left, shown_certificates

MIN_DAYS = 30


def find_misdated(silent: Sequence[str], now: datetime) -> dict[str, str]:
    """Returns the addresses that show a certificate which is not valid now, each with its dates."""
    shown = run_async(shown_certificates(silent))
    return {address: dates for address, each in shown.items() if (dates := _misdated([each], now))}


def check_certificates(
    living: Sequence[str], credentials: Credentials, now: datetime
) -> Iterator[Finding]:
    """Checks the CA, and what the peers show to clients."""
    authorities = x509.load_pem_x509_certificates(credentials.ca) if credentials.ca else []
    if all(each.not_valid_before_utc > now for each in authorities) and authorities:
        text = (
            f"the CA is not valid yet, only {_misdated(authorities, now)}, and this machine has "
            f"{now:%Y-%m-%d}. If that is right, the cluster was created with a wrong clock and "
            "needs a new CA, as after a theft: see docs/operators/security.md"
        )
        yield Finding("certificates", False, text)
        return
    days = run_async(days_left(living, credentials))
    if days is not None:
        text = f"{counted(days, 'day')} left" + ("" if living else " for the CA")
        if days < MIN_DAYS:
            text += ": renew what the peers do not renew themselves, see `gaia alerts`"
        yield Finding("certificates", days >= MIN_DAYS, text)


def check_web_certificate(certificate: x509.Certificate, now: datetime) -> Finding:
    """Judges the certificate that browsers see. Nothing in GAIA renews it."""
    subject = "web certificate"
    if dates := _misdated([certificate], now):
        return Finding(subject, False, f"browsers refuse it, since it is valid {dates}: renew it")
    days = (certificate.not_valid_after_utc - now).days
    text = f"{counted(days, 'day')} left"
    if days < MIN_DAYS:
        return Finding(subject, True, f"{text}, then browsers refuse it: renew it", warning=True)
    return Finding(subject, True, text)


def _misdated(certificates: Iterable[x509.Certificate], now: datetime) -> str:
    for each in certificates:
        if not each.not_valid_before_utc <= now <= each.not_valid_after_utc:
            return (
                f"from {each.not_valid_before_utc:%Y-%m-%d} to {each.not_valid_after_utc:%Y-%m-%d}"
            )
    return ""
