package io.belay.files.s3;

import java.net.URI;
import java.util.List;

import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.sts.StsClient;

/**
 * Builds the SDK's clients. The region, credentials and defaults mode are set explicitly, so that no client queries a metadata
 * service.
 */
final class SdkClients
{
    private final AwsEnvironment environment;
    private final Connections connections;
    private final SdkHttpClient http;

    SdkClients(final AwsEnvironment environment, final long stallMs)
    {
        this.environment = environment;
        connections = new Connections(environment, (int)stallMs);
        http = new WatchedHttpClient(UrlConnectionHttpClient.create(connections), stallMs);
    }

    /**
     * Builds an S3 client. Uploads carry Content-MD5 instead of the SDK's trailing checksums and chunked encoding, which many
     * S3-compatible servers reject. They do not send {@code Expect: 100-continue}, because HttpURLConnection then discards the
     * body of an error response.
     */
    S3Client s3(final AwsCredentialsProvider credentials, final boolean isPathStyle, final ExecutionInterceptor... hooks)
    {
        return configure(S3Client.builder(), "s3", credentials, List.of(hooks))
            .httpClient(http)
            .forcePathStyle(isPathStyle)
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .serviceConfiguration((s3) -> s3.chunkedEncodingEnabled(false).expectContinueEnabled(false))
            .build();
    }

    StsClient sts(final AwsCredentialsProvider credentials)
    {
        return configure(StsClient.builder(), "sts", credentials, List.of()).httpClient(http).build();
    }

    /**
     * Applies the common settings. The SDK's retries are disabled in favour of {@link Retries}, which also covers response bodies
     * and whole multipart uploads.
     */
    private <B extends AwsClientBuilder<B, ?>> B configure(
        final B builder, final String service, final AwsCredentialsProvider credentials, final List<ExecutionInterceptor> hooks)
    {
        final URI endpoint = environment.endpoint(service);
        if (null != endpoint)
        {
            builder.endpointOverride(endpoint).fipsEnabled(false).dualstackEnabled(false);
        }

        return builder
            .region(Region.of(region()))
            .credentialsProvider(credentials)
            .defaultsMode(DefaultsMode.STANDARD)
            .overrideConfiguration((override) -> override
                .defaultProfileFile(environment.profiles())
                .defaultProfileName(environment.profileName())
                .executionInterceptors(hooks)
                .retryStrategy(AwsRetryStrategy.doNotRetry()));
    }

    String region()
    {
        return environment.region();
    }

    /** Describes the server and the proxy, if any, for error messages. */
    String route(final URI server)
    {
        return connections.route(server);
    }
}
