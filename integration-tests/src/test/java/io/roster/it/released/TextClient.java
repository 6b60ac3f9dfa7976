// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Sends requests that are written as text: {@code GET /path} with a form after it, or {@code roster.v1.Registry/GetService}
 * with a message as JSON. It knows the gRPC calls only from descriptors. Used by one thread.
 */
final class TextClient implements AutoCloseable {

    private static final JsonFormat.Printer PRINTER =
            JsonFormat.printer().alwaysPrintFieldsWithNoPresence().omittingInsignificantWhitespace();

    /** Between the messages of a stream. Each is sent after the answer to the one before. */
    private static final String NEXT = " ;; ";

    private static final String END = "status ";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final int port;
    private final ManagedChannel channel;
    private final Map<String, MethodDescriptor> methods = new HashMap<>();
    private String token = "";

    TextClient(int port, int grpcPort, Collection<FileDescriptor> files) {
        this.port = port;
        this.channel = NettyChannelBuilder.forAddress("127.0.0.1", grpcPort)
                .usePlaintext()
                .build();
        for (FileDescriptor file : files) {
            for (ServiceDescriptor service : file.getServices()) {
                service.getMethods()
                        .forEach(method -> methods.put(service.getFullName() + '/' + method.getName(), method));
            }
        }
    }

    /** Later calls carry this API token. */
    void useToken(String secret) {
        token = secret;
    }

    Answer call(String request) throws IOException, InterruptedException {
        String[] parts = request.split(" ", 2);
        return parts[0].contains("/") ? callGrpc(parts[0], parts[1]) : callHttp(parts[0], parts[1].split(" ", 2));
    }

    /** The body of the response to a request that must succeed. */
    JsonNode require(String request) throws IOException, InterruptedException {
        Answer answer = call(request);
        assertThat(answer.isSuccess()).as("%.200s: %s", request, answer).isTrue();
        return answer.body();
    }

    /** Ends a login as the console does. */
    Answer logOut(String login) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/ui/logout"))
                .header("Cookie", "roster-token=" + login)
                .POST(HttpRequest.BodyPublishers.noBody()));
    }

    /** Posts a file as a form does. */
    Answer upload(String path, byte[] file) throws IOException, InterruptedException {
        String head = "--boundary\r\nContent-Disposition: form-data; name=\"file\"; filename=\"file.zip\"\r\n\r\n";
        return send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .header("Content-Type", "multipart/form-data; boundary=boundary")
                .POST(HttpRequest.BodyPublishers.concat(
                        HttpRequest.BodyPublishers.ofString(head),
                        HttpRequest.BodyPublishers.ofByteArray(file),
                        HttpRequest.BodyPublishers.ofString("\r\n--boundary--\r\n"))));
    }

    private Answer callHttp(String method, String[] pathAndForm) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + pathAndForm[0]));
        boolean isEureka = pathAndForm[0].startsWith("/eureka/");
        if (isEureka) {
            request.header("Accept", "application/json");
        }
        if (!token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        if (pathAndForm.length > 1) {
            request.header("Content-Type", isEureka ? "application/json" : "application/x-www-form-urlencoded")
                    .method(method, HttpRequest.BodyPublishers.ofString(pathAndForm[1]));
        } else {
            request.method(method, HttpRequest.BodyPublishers.noBody());
        }
        return send(request);
    }

    private Answer send(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        return Answer.of(Integer.toString(response.statusCode()), response.body());
    }

    private Answer callGrpc(String name, String messages) throws IOException, InterruptedException {
        MethodDescriptor method = methods.get(name);
        if (method == null) {
            throw new IllegalArgumentException("no method " + name);
        }
        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        ClientCall<DynamicMessage, DynamicMessage> call =
                channel.newCall(grpcMethod(name, method), CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(DynamicMessage message) {
                        try {
                            received.add(PRINTER.print(message));
                        } catch (InvalidProtocolBufferException unprintable) {
                            received.add(unprintable.toString());
                        }
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        received.add(
                                END + status.getCode() + ' ' + Objects.requireNonNullElse(status.getDescription(), ""));
                    }
                },
                headers());
        call.request(Integer.MAX_VALUE);
        List<String> answers = new ArrayList<>();
        String last = "";
        for (String text : messages.split(NEXT, -1)) {
            DynamicMessage.Builder message = DynamicMessage.newBuilder(method.getInputType());
            JsonFormat.parser().merge(text, message);
            call.sendMessage(message.build());
            if (!method.isClientStreaming()) {
                call.halfClose();
            }
            do {
                last = next(received);
                if (!last.startsWith(END)) {
                    answers.add(last);
                }
            } while (method.isClientStreaming() && !last.startsWith("{\"reply\"") && !last.startsWith(END));
        }
        if (method.isServerStreaming()) {
            call.cancel("enough", null);
        } else if (!last.startsWith(END)) {
            last = next(received);
        }
        String body = method.isServerStreaming() ? answers.toString() : String.join("", answers);
        if (!last.startsWith(END)) {
            return Answer.of(Status.Code.OK.toString(), body);
        }
        String[] codeAndDescription = last.substring(END.length()).split(" ", 2);
        return Answer.of(codeAndDescription[0], body.isEmpty() ? codeAndDescription[1] : body);
    }

    private Metadata headers() {
        Metadata headers = new Metadata();
        if (!token.isEmpty()) {
            headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
        }
        return headers;
    }

    private static String next(BlockingQueue<String> received) throws InterruptedException {
        String next = received.poll(1, TimeUnit.MINUTES);
        if (next == null) {
            throw new IllegalStateException("no answer");
        }
        return next;
    }

    private static io.grpc.MethodDescriptor<DynamicMessage, DynamicMessage> grpcMethod(
            String name, MethodDescriptor method) {
        MethodType type = method.isClientStreaming()
                ? MethodType.BIDI_STREAMING
                : method.isServerStreaming() ? MethodType.SERVER_STREAMING : MethodType.UNARY;
        return io.grpc.MethodDescriptor.<DynamicMessage, DynamicMessage>newBuilder()
                .setFullMethodName(name)
                .setType(type)
                .setRequestMarshaller(ProtoUtils.marshaller(DynamicMessage.getDefaultInstance(method.getInputType())))
                .setResponseMarshaller(ProtoUtils.marshaller(DynamicMessage.getDefaultInstance(method.getOutputType())))
                .build();
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
