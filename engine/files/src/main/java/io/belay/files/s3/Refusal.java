package io.belay.files.s3;

import java.util.Set;

/** Says why the server has not done what was asked, and what to do. */
record Refusal(S3Config config, Request request, Answer answer, Credentials credentials)
{
    private static final int QUOTE_LENGTH_MAX = 200;
    private static final Set<Integer> PASSING_STATUSES = Set.of(408, 429, 500, 502, 503, 504);
    private static final Set<String> PASSING_CODES = Set.of(
        "InternalError", "ServiceUnavailable", "SlowDown", "RequestTimeout", "OperationAborted", "ConditionalRequestConflict");
    private static final Set<String> KEY_CODES = Set.of(
        "InvalidAccessKeyId", "SignatureDoesNotMatch", "ExpiredToken", "InvalidToken", "TokenRefreshRequired");

    boolean isPassing()
    {
        return PASSING_STATUSES.contains(answer.status()) || PASSING_CODES.contains(answer.code());
    }

    /** AWS says with 400 that a session has ended. */
    boolean mayBeOfTheKeys()
    {
        return 403 == answer.status() || KEY_CODES.contains(answer.code());
    }

    String words()
    {
        return "the server answers " + (answer.status() + " " + quote(answer.code())).strip() + advice();
    }

    private String advice()
    {
        final String code = answer.code();
        final String region = quote(S3Config.first(answer.header("x-amz-bucket-region"), answer.xml().text("Region")));
        if ("RequestTimeTooSkewed".equals(code))
        {
            final String time = quote(S3Config.first(answer.xml().text("ServerTime"), answer.header("date")));

            return ": the clock of this machine is too far from the server's" + (time.isEmpty() ? "" : " (" + time + ')') +
                ": set it right";
        }

        if (KEY_CODES.contains(code))
        {
            return ": " + config.keys() + " are wrong or have expired: replace them";
        }

        if ("NoSuchBucket".equals(code))
        {
            return ": there is no bucket " + config.bucket() + ": make it, or correct the url";
        }

        if (403 == answer.status())
        {
            return ": " + config.keys() + " lack the rights: grant them " + request.right();
        }

        if (!isPassing() && !region.isEmpty() && !region.equals(config.region()))
        {
            return ": the bucket is not in " + config.region() + ": set " + S3Config.REGION_SETTING + " to " + region;
        }

        if (3 == answer.status() / 100)
        {
            return ": it points elsewhere, which is not followed: set " + S3Config.REGION_SETTING + " and " +
                S3Config.ENDPOINT_SETTING + " to those of the bucket";
        }

        if (code.isEmpty() && !isPassing())
        {
            return ", and not as S3 does: look at " + S3Config.ENDPOINT_SETTING;
        }

        final String message = quote(answer.xml().text("Message"));

        return message.isEmpty() ? "" : " (" + message + ')';
    }

    /** Some servers repeat the request, with its keys. */
    private String quote(final String text)
    {
        final String hidden = credentials.hideIn(text).replaceAll("\\p{Cc}", " ");

        return hidden.substring(0, Math.min(hidden.length(), QUOTE_LENGTH_MAX));
    }
}
