//go:build !debian12

package cluster

import (
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
)

var newClient = grpc.NewClient
var plaintext = grpc.WithTransportCredentials(insecure.NewCredentials())
