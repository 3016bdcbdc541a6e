# Generates clients in other languages, with the names that are usual there: docs/apps/other-languages.md.
# Run it in the folder of buf.yaml. Every generator that is named here must be installed.
version: v2
inputs:
  - directory: .
    exclude_paths: # what peers send each other and store
      - protos/gaia/command
      - protos/gaia/raft
managed:
  enabled: true
  override:
    - file_option: go_package_prefix
      value: example.com/school/gen
plugins:
  # Go
  - local: protoc-gen-go
    out: gen
    opt: module=example.com/school/gen
  - local: protoc-gen-go-grpc
    out: gen
    opt: module=example.com/school/gen
  # Java
  - protoc_builtin: java
    out: java
  - local: grpc_java_plugin
    out: java
  # C#
  - protoc_builtin: csharp
    out: csharp
    opt: base_namespace=
  - local: grpc_csharp_plugin
    out: csharp
    opt: base_namespace=
