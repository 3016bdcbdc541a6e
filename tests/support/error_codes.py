"""The status codes that clients of every release rely on."""

from gaia_grpc import errors

CODES = {
    errors.InvalidArgumentError: "INVALID_ARGUMENT",
    errors.NotFoundError: "NOT_FOUND",
    errors.AlreadyExistsError: "ALREADY_EXISTS",
    errors.StaleClaimError: "FAILED_PRECONDITION",
    errors.StaleLockError: "FAILED_PRECONDITION",
    errors.ConfigurationRefusedError: "FAILED_PRECONDITION",
    errors.FailedPreconditionError: "FAILED_PRECONDITION",
    errors.IdentityRefusedError: "FAILED_PRECONDITION",
    errors.OutOfRangeError: "OUT_OF_RANGE",
    errors.ResourceExhaustedError: "RESOURCE_EXHAUSTED",
    errors.StorageFullError: "RESOURCE_EXHAUSTED",
    errors.OverloadedError: "RESOURCE_EXHAUSTED",
    errors.UnimplementedError: "UNIMPLEMENTED",
    errors.UnauthenticatedError: "UNAUTHENTICATED",
    errors.PermissionDeniedError: "PERMISSION_DENIED",
    errors.NotLeaderError: "UNAVAILABLE",
    errors.DrainingError: "UNAVAILABLE",
    errors.UnavailableError: "UNAVAILABLE",
    errors.OutcomeUnknownError: "UNAVAILABLE",
}
