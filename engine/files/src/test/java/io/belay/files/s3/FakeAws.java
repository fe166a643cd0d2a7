package io.belay.files.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;

/** An empty bucket, STS, and the metadata services of a container and an instance, on one loopback port. */
final class FakeAws implements AutoCloseable
{
    /**
     * @param service s3, sts, container or instance.
     * @param signer  the id of the access key, or empty.
     * @param body    decoded.
     */
    record Request(String service, String signer, String body)
    {
    }

    private record Failure(String service, int status, String code)
    {
    }

    final List<Request> requests = new CopyOnWriteArrayList<>();
    /** The lifetime of the issued credentials. */
    volatile long lifetimeSeconds = 3600;

    private final Queue<Failure> failures = new ConcurrentLinkedQueue<>();
    private final HttpServer server;

    /**
     * @param tls null for plain HTTP.
     */
    FakeAws(final SSLContext tls) throws IOException
    {
        final InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        server = null == tls ? HttpServer.create(address, 0) : HttpsServer.create(address, 0);
        if (server instanceof HttpsServer secure)
        {
            secure.setHttpsConfigurator(new HttpsConfigurator(tls));
        }

        server.createContext("/", this::serve);
        server.start();
    }

    int port()
    {
        return server.getAddress().getPort();
    }

    String endpoint()
    {
        return (server instanceof HttpsServer ? "https" : "http") + "://127.0.0.1:" + port();
    }

    /** Returns environment variables that direct every service to this server. They include no credentials. */
    Map<String, String> environment()
    {
        return new HashMap<>(Map.of("AWS_ENDPOINT_URL", endpoint(), "AWS_EC2_METADATA_SERVICE_ENDPOINT", endpoint()));
    }

    void failNext(final String service, final int status, final String code)
    {
        failures.add(new Failure(service, status, code));
    }

    /** Lists the requests as {@code service:signer}. */
    List<String> signers()
    {
        return requests.stream().map((request) -> request.service() + ':' + request.signer()).toList();
    }

    private void serve(final HttpExchange exchange) throws IOException
    {
        final String path = exchange.getRequestURI().getPath();
        final String service = path.startsWith("/latest") ? "instance" : path.startsWith("/container") ? "container" :
            "POST".equals(exchange.getRequestMethod()) ? "sts" : "s3";
        final String body = URLDecoder.decode(new String(exchange.getRequestBody().readAllBytes(), UTF_8), UTF_8);
        requests.add(new Request(service, AwsEnvironment.first(exchange.getRequestHeaders().getFirst("Authorization"))
            .replaceFirst(".*Credential=([^/]*).*", "$1"), body));
        final Failure failure = !failures.isEmpty() && failures.element().service().equals(service) ? failures.remove() : null;
        final byte[] response = (null == failure ? response(service, body) : error(failure)).getBytes(UTF_8);
        exchange.sendResponseHeaders(null == failure ? 200 : failure.status(), response.length);
        exchange.getResponseBody().write(response);
        exchange.close();
    }

    private static String error(final Failure failure)
    {
        final String error = "<Error><Code>" + failure.code() + "</Code><Message>the reason</Message></Error>";

        return "sts".equals(failure.service()) ? "<ErrorResponse>" + error + "</ErrorResponse>" : error;
    }

    private String response(final String service, final String body)
    {
        final Instant expiry = Instant.now().plusSeconds(lifetimeSeconds);
        final String action = body.replaceFirst(".*Action=(\\w+).*", "$1");
        final long issued = requests.stream().filter((request) -> "sts".equals(request.service())).count();

        return switch (service)
        {
            case "s3" -> "<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>";
            case "sts" -> '<' + action + "Response><" + action + "Result><Credentials><AccessKeyId>ROLE" + issued +
                "</AccessKeyId><SecretAccessKey>secret</SecretAccessKey><SessionToken>session</SessionToken><Expiration>" +
                expiry + "</Expiration></Credentials></" + action + "Result></" + action + "Response>";
            default -> "{\"AccessKeyId\":\"MACHINE\",\"SecretAccessKey\":\"secret\",\"Token\":\"session\",\"Expiration\":\"" +
                expiry + "\"}";
        };
    }

    @Override
    public void close()
    {
        server.stop(0);
    }
}
