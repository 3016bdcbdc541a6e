version: v2
modules:
  - path: protos
lint:
  use:
    - STANDARD
    - COMMENTS
breaking:
  use:
    - FILE
    - FIELD_NO_DELETE_UNLESS_NUMBER_RESERVED
  ignore_only:
    # Only peers use this contract, so its generated code is not promised.
    FIELD_NO_DELETE:
      - protos/gaia/raft/v1/raft.proto
