package io.belay.files.s3;

import static io.belay.files.s3.AwsEnvironment.ENDPOINT;
import static io.belay.files.s3.AwsEnvironment.REGION;
import static io.belay.files.s3.AwsEnvironment.first;

import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/**
 * An error response from S3 or STS.
 *
 * @param error       the error as the SDK reports it.
 * @param credentials the credentials of the request, which are redacted from all messages; null if unknown.
 */
record S3ErrorResponse(AwsServiceException error, AwsCredentials credentials)
{
    private static final int QUOTE_LENGTH_MAX = 1000;
    private static final Pattern EXPECTED_REGION = Pattern.compile("expecting '([\\w-]+)'");
    private static final Set<String> TRANSIENT_CODES = Set.of("InternalError", "ServiceUnavailable", "SlowDown", "RequestTimeout",
        "OperationAborted", "ConditionalRequestConflict", "IDPCommunicationError");
    private static final Set<String> CREDENTIAL_CODES = Set.of(
        "InvalidAccessKeyId", "SignatureDoesNotMatch", "ExpiredToken", "InvalidToken", "TokenRefreshRequired");

    boolean isTransient()
    {
        final int status = error.statusCode();

        return TRANSIENT_CODES.contains(code()) || error.isThrottlingException() || 408 == status ||
            (5 == status / 100 && 501 != status);
    }

    boolean isCredentialError()
    {
        return CREDENTIAL_CODES.contains(code());
    }

    boolean isForbidden()
    {
        return 403 == error.statusCode();
    }

    /**
     * Returns whether the object does not exist. A 404 with any other code, such as for a missing bucket or from a proxy, says
     * nothing about the object.
     */
    boolean isMissing()
    {
        return "NoSuchKey".equals(code());
    }

    boolean isRangeNotSatisfiable()
    {
        return 416 == error.statusCode();
    }

    boolean isAlreadyPresent()
    {
        return 412 == error.statusCode() || "PreconditionFailed".equals(code());
    }

    /** Returns whether a multipart upload can no longer be completed. */
    boolean isUploadGone()
    {
        return "ConditionalRequestConflict".equals(code()) || "NoSuchUpload".equals(code());
    }

    /** Returns the HTTP status, the error code and the server's message. */
    String reason()
    {
        return (error.statusCode() + " " + redact(code())).strip() + (message().isEmpty() ? "" : " (" + redact(message()) + ')');
    }

    /**
     * Returns a remedy to append to a message, starting with punctuation. Returns an empty string if nothing is known beyond the
     * server's message.
     */
    String advice(final S3Config config, final Action action)
    {
        if (isCredentialError())
        {
            return ": " + config.credentials() + " are wrong or have expired: replace them";
        }

        return switch (code())
        {
            case "RequestTimeTooSkewed" -> ": the clock of this machine differs too much from the server's: correct it";
            case "NoSuchBucket" -> ": bucket " + config.bucket() + " does not exist: create it, or correct the URL";
            case "InvalidObjectState" -> ": restore the object from its archive storage class";
            default -> isForbidden() ? permissionAdvice(config, action) : addressAdvice(config.clients().region());
        };
    }

    /** Suggests a remedy for a 403. That status has many causes, so a guess is offered only if the server names none. */
    private String permissionAdvice(final S3Config config, final Action action)
    {
        return !message().matches("(?i)(access ?denied|forbidden)?\\.?") ? "" :
            ": check that " + config.credentials() + " have " + action.permission +
            (Action.WRITE == action ? ", and whether a policy requires " + AwsEnvironment.ENCRYPTION : "");
    }

    private String addressAdvice(final String configuredRegion)
    {
        final String region = bucketRegion();
        if (!region.isEmpty() && !region.equals(configuredRegion))
        {
            return ": the bucket is not in " + configuredRegion + ": set " + REGION + " to " + redact(region);
        }

        if (3 == error.statusCode() / 100)
        {
            return ": redirects are not followed: set " + REGION + " and " + ENDPOINT + " to those of the bucket";
        }

        if (407 == error.statusCode())
        {
            return ": check the user and password in HTTP_PROXY or HTTPS_PROXY";
        }

        return code().isEmpty() ? ", which is not a valid S3 response: check " + ENDPOINT + " and " + AwsEnvironment.ADDRESSING :
            "";
    }

    private String bucketRegion()
    {
        final AwsErrorDetails details = details();
        final Matcher expected = EXPECTED_REGION.matcher(message());

        return first(
            null == details.sdkHttpResponse() ? "" :
                details.sdkHttpResponse().firstMatchingHeader("x-amz-bucket-region").orElse(""),
            expected.find() ? expected.group(1) : "");
    }

    private AwsErrorDetails details()
    {
        return null == error.awsErrorDetails() ? AwsErrorDetails.builder().build() : error.awsErrorDetails();
    }

    private String code()
    {
        return first(details().errorCode());
    }

    /**
     * Returns the server's message. A response without an error code had no error document, and the SDK's message is then only
     * the status line.
     */
    private String message()
    {
        return code().isEmpty() ? "" : first(details().errorMessage());
    }

    /** Redacts and shortens text from the server. Some servers echo the request, including its keys. */
    private String redact(final String text)
    {
        String redacted = credentials instanceof AwsSessionCredentials session ? text.replace(session.sessionToken(), "***") :
            text;
        if (null != credentials)
        {
            redacted = redacted.replace(credentials.secretAccessKey(), "***").replace(credentials.accessKeyId(), "***");
        }

        return redacted.substring(0, Math.min(redacted.length(), QUOTE_LENGTH_MAX)).replaceAll("\\p{Cc}", " ");
    }
}
