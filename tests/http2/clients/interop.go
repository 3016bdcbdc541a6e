// gRPC's interoperability cases with grpc-go, against tests/http2/interop.py.
// Arguments: the address, and for TLS a CA file and the server's name. Prints each case that passes.
package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	_ "google.golang.org/grpc/encoding/gzip"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
)

const special = "\t\ntest with whitespace\r\nand Unicode BMP ☺ and non-BMP 😈\t\n"
const initialKey, trailingKey = "x-grpc-test-echo-initial", "x-grpc-test-echo-trailing-bin"

var requests = []int{27182, 8, 1828, 45904}
var responses = []int{31415, 9, 2653, 58979}
var connection *grpc.ClientConn
var background = context.Background()

type plain struct{}

func (plain) Name() string                              { return "proto" }
func (plain) Marshal(value interface{}) ([]byte, error) { return value.([]byte), nil }
func (plain) Unmarshal(data []byte, into interface{}) error {
	*into.(*[]byte) = append([]byte(nil), data...)
	return nil
}

func same(found, wanted interface{}) {
	if fmt.Sprint(found) != fmt.Sprint(wanted) {
		panic(fmt.Sprintf("found %v, wanted %v", found, wanted))
	}
}

func asking(sizes interface{}, length int) []byte {
	text := []byte(fmt.Sprint(sizes))
	for len(text) < length {
		text = append(text, 0)
	}
	return text
}

func unary(method string, request []byte, options ...grpc.CallOption) (response []byte, err error) {
	err = connection.Invoke(background, "/interop.Test/"+method, request, &response, options...)
	return
}

func large(options ...grpc.CallOption) {
	response, err := unary("Unary", asking(314159, 271828), options...)
	same(err, nil)
	same(len(response), 314159)
}

func open(within context.Context, method string) grpc.ClientStream {
	both := &grpc.StreamDesc{ClientStreams: true, ServerStreams: true}
	stream, err := connection.NewStream(within, both, "/interop.Test/"+method)
	same(err, nil)
	return stream
}

func read(stream grpc.ClientStream) (response []byte) {
	same(stream.RecvMsg(&response), nil)
	return
}

func end(stream grpc.ClientStream) error {
	var response []byte
	return stream.RecvMsg(&response)
}

func run(title string, body func()) {
	body()
	fmt.Println(title)
}

func main() {
	security := grpc.WithInsecure()
	if len(os.Args) > 2 {
		tls, err := credentials.NewClientTLSFromFile(os.Args[2], os.Args[3])
		same(err, nil)
		security = grpc.WithTransportCredentials(tls)
	}
	var err error
	connection, err = grpc.Dial(os.Args[1], security, grpc.WithNoProxy(),
		grpc.WithDefaultCallOptions(grpc.ForceCodec(plain{})))
	same(err, nil)

	run("empty_unary", func() {
		response, err := unary("Unary", []byte{})
		same(err, nil)
		same(len(response), 0)
	})
	run("large_unary", func() { large() })
	run("client_compressed_unary", func() { large(grpc.UseCompressor("gzip")) })
	run("client_streaming", func() {
		stream := open(background, "Upload")
		for _, size := range requests {
			same(stream.SendMsg(make([]byte, size)), nil)
		}
		stream.CloseSend()
		same(string(read(stream)), "74922")
		same(end(stream), io.EOF)
	})
	run("server_streaming", func() {
		stream := open(background, "Download")
		same(stream.SendMsg(asking("31415 9 2653 58979", 0)), nil)
		stream.CloseSend()
		for _, size := range responses {
			same(len(read(stream)), size)
		}
		same(end(stream), io.EOF)
	})
	run("ping_pong", func() {
		stream := open(background, "Duplex")
		for place, size := range responses {
			same(stream.SendMsg(asking(size, requests[place])), nil)
			same(len(read(stream)), size)
		}
		stream.CloseSend()
		same(end(stream), io.EOF)
	})
	run("empty_stream", func() {
		stream := open(background, "Duplex")
		stream.CloseSend()
		same(end(stream), io.EOF)
	})
	run("custom_metadata", func() {
		sent := metadata.Pairs(initialKey, "value", trailingKey, "\xab\xab\xab\x00")
		stream := open(metadata.NewOutgoingContext(background, sent), "Duplex")
		stream.CloseSend()
		same(end(stream), io.EOF)
		initial, _ := stream.Header()
		same(initial[initialKey], sent[initialKey])
		same(stream.Trailer()[trailingKey], sent[trailingKey])
	})
	run("special_status_message", func() {
		_, err := unary("Fail", asking("2 "+special, 0))
		same(status.Code(err), codes.Unknown)
		same(status.Convert(err).Message(), special)
	})
	run("unimplemented_method", func() {
		_, err := unary("Missing", []byte{})
		same(status.Code(err), codes.Unimplemented)
	})
	run("cancel_after_begin", func() {
		within, cancel := context.WithCancel(background)
		stream := open(within, "Upload")
		cancel()
		same(status.Code(end(stream)), codes.Canceled)
	})
	run("cancel_after_first_response", func() {
		within, cancel := context.WithCancel(background)
		stream := open(within, "Duplex")
		same(stream.SendMsg(asking(31415, 27182)), nil)
		read(stream)
		cancel()
		same(status.Code(end(stream)), codes.Canceled)
	})
	run("timeout_on_sleeping_server", func() {
		within, cancel := context.WithTimeout(background, 20*time.Millisecond)
		defer cancel()
		var response []byte
		err := connection.Invoke(within, "/interop.Test/Hang", []byte{}, &response)
		same(status.Code(err), codes.DeadlineExceeded)
	})
	run("concurrent_large_unary", func() {
		var calls sync.WaitGroup
		for count := 0; count < 20; count++ {
			calls.Add(1)
			go func() { large(); calls.Done() }()
		}
		calls.Wait()
	})
}
