// gRPC's interoperability cases with grpc-java, against tests/http2/interop.py.
// Its argument is the address. Prints each case that passes.

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

public class Interop {
  static final int[] REQUESTS = {27182, 8, 1828, 45904};
  static final int[] RESPONSES = {31415, 9, 2653, 58979};
  static final String SPECIAL =
      "\t\ntest with whitespace\r\nand Unicode BMP \u263a and non-BMP \ud83d\ude08\t\n";
  static final Metadata.Key<String> INITIAL =
      Metadata.Key.of("x-grpc-test-echo-initial", Metadata.ASCII_STRING_MARSHALLER);
  static final Metadata.Key<byte[]> TRAILING =
      Metadata.Key.of("x-grpc-test-echo-trailing-bin", Metadata.BINARY_BYTE_MARSHALLER);
  static ManagedChannel channel;

  static class Plain implements MethodDescriptor.Marshaller<byte[]> {
    public InputStream stream(byte[] value) {
      return new ByteArrayInputStream(value);
    }

    public byte[] parse(InputStream stream) {
      try {
        return stream.readAllBytes();
      } catch (IOException error) {
        throw new UncheckedIOException(error);
      }
    }
  }

  /** A call whose responses and status wait in a queue. */
  static class Call extends ClientCall.Listener<byte[]> {
    final BlockingQueue<Object> events = new LinkedBlockingQueue<>();
    final ClientCall<byte[], byte[]> call;
    Metadata initial;
    Metadata trailing;

    Call(String name) {
      this(name, CallOptions.DEFAULT, new Metadata());
    }

    Call(String name, CallOptions options, Metadata metadata) {
      var method =
          MethodDescriptor.newBuilder(new Plain(), new Plain())
              .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
              .setFullMethodName("interop.Test/" + name);
      call = channel.newCall(method.build(), options);
      call.start(this, metadata);
      call.request(100);
    }

    public void onHeaders(Metadata headers) {
      initial = headers;
    }

    public void onMessage(byte[] message) {
      events.add(message);
    }

    public void onClose(Status status, Metadata trailers) {
      trailing = trailers;
      events.add(status);
    }

    Call send(Object sizes, int length) {
      byte[] text = sizes.toString().getBytes(UTF_8);
      call.sendMessage(Arrays.copyOf(text, Math.max(length, text.length)));
      return this;
    }

    Call finish() {
      call.halfClose();
      return this;
    }

    Call reads(int size) throws InterruptedException {
      same(((byte[]) next()).length, size);
      return this;
    }

    Object next() throws InterruptedException {
      Object event = events.take();
      if (event instanceof Status && !((Status) event).isOk()) {
        throw ((Status) event).asRuntimeException();
      }
      return event;
    }

    Status ends(Status.Code code) throws InterruptedException {
      Status status = (Status) events.take();
      same(status.getCode(), code);
      return status;
    }
  }

  static void same(Object found, Object wanted) {
    if (!Objects.deepEquals(found, wanted)) {
      throw new AssertionError("found " + found + ", wanted " + wanted);
    }
  }

  static void passed(String title) {
    System.out.println(title);
  }

  public static void main(String[] arguments) throws Exception {
    String[] address = arguments[0].split(":");
    int port = Integer.parseInt(address[1]);
    channel = NettyChannelBuilder.forAddress(address[0], port).usePlaintext().build();
    var ok = Status.Code.OK;

    new Call("Unary").send("", 0).finish().reads(0).ends(ok);
    passed("empty_unary");

    new Call("Unary").send(314159, 271828).finish().reads(314159).ends(ok);
    passed("large_unary");

    var zipping = new Call("Unary", CallOptions.DEFAULT.withCompression("gzip"), new Metadata());
    zipping.send(314159, 271828).finish().reads(314159).ends(ok);
    passed("client_compressed_unary");

    var upload = new Call("Upload");
    for (int size : REQUESTS) upload.send("", size);
    same(upload.finish().next(), "74922".getBytes(UTF_8));
    upload.ends(ok);
    passed("client_streaming");

    var download = new Call("Download").send("31415 9 2653 58979", 0).finish();
    for (int size : RESPONSES) download.reads(size);
    download.ends(ok);
    passed("server_streaming");

    var duplex = new Call("Duplex");
    for (int at = 0; at < 4; at++) duplex.send(RESPONSES[at], REQUESTS[at]).reads(RESPONSES[at]);
    duplex.finish().ends(ok);
    passed("ping_pong");

    new Call("Duplex").finish().ends(ok);
    passed("empty_stream");

    var sent = new Metadata();
    byte[] binary = {(byte) 0xab, (byte) 0xab, (byte) 0xab, 0};
    sent.put(INITIAL, "value");
    sent.put(TRAILING, binary);
    var echo = new Call("Duplex", CallOptions.DEFAULT, sent).finish();
    echo.ends(ok);
    same(echo.initial.get(INITIAL), "value");
    same(echo.trailing.get(TRAILING), binary);
    passed("custom_metadata");

    var failing = new Call("Fail").send("2 " + SPECIAL, 0).finish();
    same(failing.ends(Status.Code.UNKNOWN).getDescription(), SPECIAL);
    passed("special_status_message");

    new Call("Missing").send("", 0).finish().ends(Status.Code.UNIMPLEMENTED);
    passed("unimplemented_method");

    var begun = new Call("Upload");
    begun.call.cancel("no longer wanted", null);
    begun.ends(Status.Code.CANCELLED);
    passed("cancel_after_begin");

    var running = new Call("Duplex").send(31415, 27182).reads(31415);
    running.call.cancel("no longer wanted", null);
    running.ends(Status.Code.CANCELLED);
    passed("cancel_after_first_response");

    var soon = CallOptions.DEFAULT.withDeadlineAfter(20, TimeUnit.MILLISECONDS);
    new Call("Duplex", soon, new Metadata()).ends(Status.Code.DEADLINE_EXCEEDED);
    passed("timeout_on_sleeping_server");

    List<Call> calls = new ArrayList<>();
    while (calls.size() < 20) calls.add(new Call("Unary").send(314159, 271828).finish());
    for (Call each : calls) each.reads(314159).ends(ok);
    passed("concurrent_large_unary");

    channel.shutdownNow();
  }
}
