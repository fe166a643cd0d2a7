package io.belay.files.s3;

import static io.belay.files.s3.FaultyProxy.answer;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;

import io.belay.files.store.StoredObject;
import org.junit.jupiter.api.Test;

class ListingTest
{
    @Test
    void shouldListDirectoryBucketInOrderWithTokensOnly() throws IOException
    {
        try (FaultyProxy proxy = new FaultyProxy(URI.create("http://127.0.0.1:0")); // Every response is planned.
            S3Store store = new S3Store(S3Config.of(
                "s3://cold--use1-az4--x-s3", Map.of(AwsEnvironment.ENDPOINT, proxy.endpoint()),
                Map.of("AWS_ACCESS_KEY_ID", S3Proxy.ID, "AWS_SECRET_ACCESS_KEY", S3Proxy.SECRET), Limits.DEFAULT)))
        {
            proxy.plan("session", answer(200, "", "<CreateSessionResult><Credentials><SessionToken>t</SessionToken>" +
                "<SecretAccessKey>s</SecretAccessKey><AccessKeyId>i</AccessKeyId><Expiration>2999-01-01T00:00:00Z</Expiration>" +
                "</Credentials></CreateSessionResult>"));
            proxy.plan("list-type",
                answer(200, "", "<ListBucketResult><IsTruncated>true</IsTruncated><NextContinuationToken>n" +
                    "</NextContinuationToken><Contents><Key>d</Key><Size>4</Size></Contents></ListBucketResult>"),
                answer(200, "", "<ListBucketResult><Contents><Key>c</Key><Size>3</Size></Contents>" +
                    "<Contents><Key>a</Key><Size>1</Size></Contents></ListBucketResult>"));

            assertEquals(List.of(new StoredObject("c", 3), new StoredObject("d", 4)), store.list("", "b"));
            assertEquals(0, proxy.heads("start-after").size());
            assertEquals(1, proxy.heads("continuation-token=n").size());
        }
    }
}
