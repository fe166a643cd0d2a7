package io.belay.files.s3;

import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;

/**
 * The credentials for a bucket, shared by the {@link S3Store} instances of several threads. Temporary credentials are refreshed
 * before they expire.
 */
final class Credentials
{
    private final AwsEnvironment environment;
    private final SdkClients clients;
    private volatile CredentialChain.Source source;

    /**
     * Selects the source of the credentials.
     *
     * @throws IllegalArgumentException if no credentials are configured.
     */
    Credentials(final AwsEnvironment environment, final SdkClients clients)
    {
        this.environment = environment;
        this.clients = clients;
        source = new CredentialChain(environment, clients).select();
    }

    /** Returns the current credentials. May send a request to STS or to the metadata service, or run a process. */
    AwsCredentials resolve()
    {
        return source.provider().resolveCredentials();
    }

    /** Returns whether the credentials come from a file or the environment, so that reloading them needs no request. */
    boolean areStatic()
    {
        return source.provider() instanceof StaticCredentialsProvider;
    }

    /**
     * Reads the configuration files again, and discards temporary credentials.
     *
     * @throws IllegalArgumentException if a file is unusable. The credentials then remain unchanged.
     */
    void reload()
    {
        source = new CredentialChain(environment.reread(), clients).select();
    }

    /** Describes the source of the credentials without revealing any key. */
    @Override
    public String toString()
    {
        return source.description();
    }
}
