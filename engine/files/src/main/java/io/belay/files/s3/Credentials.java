package io.belay.files.s3;

import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;

/** The credentials of a bucket, which the stores of several threads share. Temporary ones are refreshed before they expire. */
final class Credentials
{
    private final AwsEnvironment environment;
    private final SdkClients clients;
    private volatile CredentialChain.Source source;

    /**
     * @throws IllegalArgumentException when none are configured.
     */
    Credentials(final AwsEnvironment environment, final SdkClients clients)
    {
        this.environment = environment;
        this.clients = clients;
        source = new CredentialChain(environment, clients).select();
    }

    /** May send a request to STS or to the metadata service, or run a process. */
    AwsCredentials resolve()
    {
        return source.provider().resolveCredentials();
    }

    /** Whether they are read from a file or the environment, so that reloading them costs no request. */
    boolean areStatic()
    {
        return source.provider() instanceof StaticCredentialsProvider;
    }

    /**
     * Reads the files again, and discards temporary credentials.
     *
     * @throws IllegalArgumentException when a file cannot be used; the credentials then stay as they were.
     */
    void reload()
    {
        source = new CredentialChain(environment.reread(), clients).select();
    }

    /** Where they come from. It shows no key. */
    @Override
    public String toString()
    {
        return source.description();
    }
}
