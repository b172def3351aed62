// Makes a thousand mixed calls over one channel of grpc-java on Netty, while the server restarts.
// usage: java Mixed.java HOST:PORT      prints "half" and continues when the server has been restarted
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

public final class Mixed {
    private static final MethodDescriptor.Marshaller<byte[]> BYTES = new MethodDescriptor.Marshaller<>() {
        @Override public InputStream stream(byte[] value) { return new ByteArrayInputStream(value); }

        @Override public byte[] parse(InputStream stream) {
            try {
                return stream.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    };

    private static final MethodDescriptor<byte[], byte[]> PUT = method("KV/Put", MethodDescriptor.MethodType.UNARY);
    private static final MethodDescriptor<byte[], byte[]> GET = method("KV/Range", MethodDescriptor.MethodType.UNARY);
    private static final MethodDescriptor<byte[], byte[]> TXN = method("KV/Txn", MethodDescriptor.MethodType.UNARY);
    private static final MethodDescriptor<byte[], byte[]> WATCH =
        method("Watch/Watch", MethodDescriptor.MethodType.BIDI_STREAMING);

    private final ManagedChannel channel;

    private Mixed(ManagedChannel channel) { this.channel = channel; }

    public static void main(String[] arguments) throws Exception {
        var mixed = new Mixed(NettyChannelBuilder.forTarget(arguments[0]).usePlaintext().build());
        mixed.callOften();
        System.out.println("half");
        while (mixed.answers()) { }
        while (!mixed.answers()) {
            Thread.sleep(100);
        }
        mixed.callOften();
        System.out.println("done");
        mixed.channel.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
    }

    private void callOften() throws Exception {
        var watch = new Watch();
        ClientCalls.asyncBidiStreamingCall(channel.newCall(WATCH, CallOptions.DEFAULT.withWaitForReady()), watch);
        watch.changes.take();
        for (var i = 0; i < 125; i++) {
            var key = bytes("java/" + i % 50);
            var value = bytes((i + ",").repeat(i % 50 == 7 ? 30_000 : 1));
            call(PUT, message(1, key, 2, value), i % 3 == 0 ? CallOptions.DEFAULT.withCompression("gzip") : CallOptions.DEFAULT);
            expect(value, watch.changes.take(), "change " + i);
            expect(value, call(GET, message(1, key), CallOptions.DEFAULT.withDeadlineAfter(30, TimeUnit.SECONDS)), "value " + i);
            var soon = i % 2 == 0 ? CallOptions.DEFAULT.withDeadlineAfter(100, TimeUnit.MICROSECONDS) : CallOptions.DEFAULT;
            var givenUp = ClientCalls.futureUnaryCall(channel.newCall(PUT, soon), message(1, bytes("given up"), 2, value));
            if (i % 2 == 1) {
                givenUp.cancel(true);
            }
            var operations = message(2, message(2, message(1, bytes("txn"), 2, value)), 2, message(1, message(1, bytes("txn"))));
            expect(value, call(TXN, operations, CallOptions.DEFAULT), "transaction " + i);
        }
        watch.call.cancel("enough", null);
    }

    private boolean answers() {
        try {
            call(GET, message(1, bytes("java/1")), CallOptions.DEFAULT);
            return true;
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() != Status.Code.UNAVAILABLE) {
                throw e;
            }
            return false;
        }
    }

    private byte[] call(MethodDescriptor<byte[], byte[]> method, byte[] request, CallOptions options) {
        return ClientCalls.blockingUnaryCall(channel, method, options, request);
    }

    /** All keys with the prefix "java/". */
    private static final class Watch implements ClientResponseObserver<byte[], byte[]> {
        private final BlockingQueue<byte[]> changes = new LinkedBlockingQueue<>();
        private ClientCallStreamObserver<byte[]> call;

        @Override public void beforeStart(ClientCallStreamObserver<byte[]> stream) {
            call = stream;
            stream.setOnReadyHandler(new Runnable() {
                private boolean isSent;

                @Override public void run() {
                    if (!isSent) {
                        isSent = true;
                        stream.onNext(message(1, message(1, bytes("java/"), 2, bytes("java0"))));
                    }
                }
            });
        }

        @Override public void onNext(byte[] change) { changes.add(change); }

        @Override public void onError(Throwable error) { changes.add(bytes(error.toString())); }

        @Override public void onCompleted() { changes.add(bytes("completed")); }
    }

    private static MethodDescriptor<byte[], byte[]> method(String name, MethodDescriptor.MethodType type) {
        return MethodDescriptor.newBuilder(BYTES, BYTES).setFullMethodName("etcdserverpb." + name).setType(type).build();
    }

    /** Builds a protobuf message from alternating field numbers and values, which are bytes or messages. */
    private static byte[] message(Object... fields) {
        var written = new ByteArrayOutputStream();
        for (var i = 0; i < fields.length; i += 2) {
            var content = (byte[]) fields[i + 1];
            written.write((int) fields[i] << 3 | 2);
            for (var size = content.length; ; size >>= 7) {
                written.write(size < 128 ? size : size & 127 | 128);
                if (size < 128) {
                    break;
                }
            }
            written.writeBytes(content);
        }
        return written.toByteArray();
    }

    private static byte[] bytes(String text) { return text.getBytes(StandardCharsets.ISO_8859_1); }

    private static void expect(byte[] part, byte[] whole, String what) {
        if (!new String(whole, StandardCharsets.ISO_8859_1).contains(new String(part, StandardCharsets.ISO_8859_1))) {
            throw new AssertionError(what + " is missing");
        }
    }
}
