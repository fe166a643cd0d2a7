/**
 * An object store in an S3 bucket, implemented with the AWS SDK. No other package may refer to these classes, because
 * {@code S3Loader} loads them together with the SDK, which is not on a node's class path.
 * <p>
 * Start reading at {@link io.belay.files.s3.S3Store}. {@code Requests} sends its requests, and {@code S3ErrorResponse} interprets
 * error responses. {@code AwsEnvironment} and {@code CredentialChain} replace the SDK's default provider chains for the region
 * and the credentials, because those query the instance metadata service.
 */
@Internal
package io.belay.files.s3;

import io.belay.support.api.Internal;
