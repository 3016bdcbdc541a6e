"""The error that the log and the client port both give while too many disks are full."""

from gaia_grpc.errors import ResourceExhaustedError


def storage_full() -> ResourceExhaustedError:
    return ResourceExhaustedError(
        "the disk is full, and too few other peers can store the write",
        reason="STORAGE_FULL",
        retry_after_ms=1_000,
    )
