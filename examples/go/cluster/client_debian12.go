//go:build debian12

package cluster

import "google.golang.org/grpc"

// Debian 12 has grpc-go 1.33, which lacks the functions of client.go. Your copy needs no such file.
var newClient = grpc.Dial
var plaintext = grpc.WithInsecure()
