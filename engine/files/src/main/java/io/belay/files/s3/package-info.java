/**
 * A store in an S3 bucket, on the AWS SDK. No other package may refer to these classes: {@code S3Loader} loads them together with
 * the SDK, which is not on the class path of a node.
 * <p>
 * Where to begin: {@link io.belay.files.s3.S3Store}. {@code Requests} sends its requests, and {@code Refusal} explains
 * an error response. {@code AwsEnvironment} and {@code CredentialChain} replace the SDK's default chains for the region and the
 * credentials, because those query the instance metadata service.
 */
package io.belay.files.s3;
