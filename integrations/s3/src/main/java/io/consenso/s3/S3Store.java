// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.s3;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.spi.ArchiveStore;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.HttpURLConnection;
import java.net.UnknownHostException;
import java.nio.file.AccessDeniedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.AbortedException;
import software.amazon.awssdk.core.exception.ApiCallTimeoutException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.DeleteObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.utils.Md5Utils;

/** The objects below one prefix of a bucket. */
final class S3Store implements ArchiveStore {
    private static final int PAGE_KEYS_MAX = 1000;

    /** A server may return empty pages while it skips deleted objects. */
    private static final int EMPTY_PAGES_MAX = 1000;

    private final S3Location location;
    private @Nullable S3Client client;
    private boolean isClosed;

    /** SeaweedFS counts emptied folders towards the size of a page, and silently leaves out the keys that follow them. */
    private volatile boolean needsFullPages = true;

    /** Until this time, requests get the whole timeout at once. */
    private volatile long slowUntilNanos = System.nanoTime();

    private interface Request<T> {
        T send(S3Client s3, AwsRequestOverrideConfiguration limit);
    }

    S3Store(S3Location location) {
        this.location = location;
    }

    @Override
    public void put(String key, Bytes content) throws IOException {
        byte[] bytes = content.toArray();
        PutObjectRequest.Builder request = PutObjectRequest.builder()
                .bucket(location.bucket())
                .key(location.prefix() + key)
                .contentMD5(Md5Utils.md5AsBase64(bytes));
        RequestBody body = RequestBody.fromContentProvider(
                () -> new ByteArrayInputStream(bytes), bytes.length, "application/octet-stream");
        call(
                "write",
                key,
                (s3, limit) -> s3.putObject(request.overrideConfiguration(limit).build(), body));
    }

    @Override
    public Optional<Bytes> get(String key) throws IOException {
        GetObjectRequest.Builder request =
                GetObjectRequest.builder().bucket(location.bucket()).key(location.prefix() + key);
        return callIfExists(
                "read",
                key,
                (s3, limit) -> Bytes.wrap(
                        s3.getObjectAsBytes(request.overrideConfiguration(limit).build())
                                .asByteArrayUnsafe()));
    }

    @Override
    public List<String> list(String prefix, String after, int countMax) throws IOException {
        // SeaweedFS ignores the prefix if the start lies outside it.
        boolean startsInside = after.compareTo(prefix) >= 0 && !after.isEmpty();
        if (startsInside && !after.startsWith(prefix)) {
            return List.of();
        }
        ListObjectsV2Request.Builder request = ListObjectsV2Request.builder()
                .bucket(location.bucket())
                .prefix(location.prefix() + prefix)
                .startAfter(startsInside ? location.prefix() + after : null);
        List<String> keys = new ArrayList<>();
        int emptyPages = 0;
        while (keys.size() < countMax) {
            int known = keys.size();
            request.maxKeys(needsFullPages ? PAGE_KEYS_MAX : Math.min(PAGE_KEYS_MAX, countMax - known));
            ListObjectsV2Response page = call(
                    "list",
                    prefix,
                    (s3, limit) -> s3.listObjectsV2(
                            request.overrideConfiguration(limit).build()));
            needsFullPages = page.sdkHttpResponse()
                    .firstMatchingHeader("Server")
                    .orElse("")
                    .startsWith("SeaweedFS");
            if (page.isTruncated() == null) {
                throw new IOException(message("list", prefix, "the answer is not a listing of S3; check the endpoint"));
            }
            for (S3Object object : page.contents()) {
                // Consoles create objects for their folders.
                if (object.key().startsWith(location.prefix() + prefix)
                        && !object.key().endsWith("/")) {
                    keys.add(object.key().substring(location.prefix().length()));
                }
            }
            if (!page.isTruncated()) {
                break;
            }
            if (page.nextContinuationToken() == null || (keys.size() == known && ++emptyPages > EMPTY_PAGES_MAX)) {
                throw new IOException(message("list", prefix, "the server does not continue the listing"));
            }
            request.continuationToken(page.nextContinuationToken());
        }
        return List.copyOf(keys.subList(0, Math.min(countMax, keys.size())));
    }

    @Override
    public void delete(String key) throws IOException {
        DeleteObjectRequest.Builder request =
                DeleteObjectRequest.builder().bucket(location.bucket()).key(location.prefix() + key);
        callIfExists(
                "delete",
                key,
                (s3, limit) ->
                        s3.deleteObject(request.overrideConfiguration(limit).build()));
    }

    private <T> Optional<T> callIfExists(String verb, String key, Request<T> request) throws IOException {
        return call(verb, key, (s3, limit) -> {
            try {
                return Optional.of(request.send(s3, limit));
            } catch (NoSuchKeyException _) {
                return Optional.empty();
            }
        });
    }

    private <T> T call(String verb, String key, Request<T> request) throws IOException {
        try {
            return send(client(), request);
        } catch (AbortedException _) {
            throw new InterruptedIOException(message(verb, key, "interrupted"));
        } catch (LinkageError e) {
            String advice = "the AWS SDK of this application is too old or incomplete; import "
                    + "software.amazon.awssdk:bom 2.30 or newer before your other BOMs";
            throw new IOException(message(verb, key, advice + " (" + e + ")"), e);
        } catch (RuntimeException e) {
            if (e instanceof AwsServiceException refusal && refusal.statusCode() == HttpURLConnection.HTTP_FORBIDDEN) {
                // This type tells a restore that it need not try again.
                IOException denied = new AccessDeniedException(null, null, message(verb, key, reason(e)));
                denied.initCause(e);
                throw denied;
            }
            // The SDK also throws exceptions of the JDK, for example after it was closed.
            throw new IOException(message(verb, key, reason(e)), e);
        }
    }

    /**
     * A short first attempt leaves a dead connection early. The second gets the whole timeout, for a slow link. The link
     * counts as slow for one timeout after each slow answer. A quick answer does not end that, because it may be small.
     */
    private <T> T send(S3Client s3, Request<T> request) {
        Duration first = location.timeout().dividedBy(4);
        if (System.nanoTime() - slowUntilNanos >= 0) {
            try {
                return request.send(s3, limit(first));
            } catch (ApiCallTimeoutException _) {
                // The second attempt shows whether the connection was dead or the link is slow.
            }
        }
        long beganNanos = System.nanoTime();
        T answer = request.send(s3, limit(location.timeout()));
        long endedNanos = System.nanoTime();
        if (endedNanos - beganNanos > first.toNanos()) {
            slowUntilNanos = endedNanos + location.timeout().toNanos();
        }
        return answer;
    }

    /** The timeout of a socket limits neither a blocked write nor an answer that trickles in. */
    private static AwsRequestOverrideConfiguration limit(Duration timeout) {
        return AwsRequestOverrideConfiguration.builder().apiCallTimeout(timeout).build();
    }

    private String message(String verb, String key, String reason) {
        return ForeignText.line("cannot " + verb + " " + location.describe(key) + ": " + reason);
    }

    private String reason(RuntimeException failure) {
        if (failure instanceof ApiCallTimeoutException) {
            return "timed out after " + location.timeout().toSeconds() + " s";
        } else if (failure instanceof AwsServiceException refusal) {
            return reasonOfServer(refusal);
        } else if (failure.getCause() instanceof UnknownHostException) {
            return "unknown host";
        } else if (failure.getCause() instanceof IOException cause) {
            return ForeignText.reason(cause);
        }
        String reason = ForeignText.reason(failure);
        return reason.startsWith("Unable to load credentials from any")
                ? "found no credentials; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or give the process an IAM role"
                : reason;
    }

    /** Leaves out the text of the server, which may repeat the credentials. */
    private static String reasonOfServer(AwsServiceException refusal) {
        String code = Objects.toString(refusal.awsErrorDetails().errorCode(), "HTTP " + refusal.statusCode());
        String meaning = switch (code) {
            case "NoSuchBucket" -> "the bucket does not exist";
            case "AccessDenied" -> "access is denied";
            case "InvalidAccessKeyId", "SignatureDoesNotMatch", "InvalidToken", "ExpiredToken" ->
                "the server refuses the credentials";
            case "PermanentRedirect", "AuthorizationHeaderMalformed" -> "the bucket may be in another region";
            case "RequestTimeTooSkewed" -> "the clock of this machine differs from that of the server";
            default -> "the server reports an error";
        };
        return meaning + " (" + code + ")";
    }

    /** Creates the client at its first use, because that takes about a second. */
    private synchronized S3Client client() {
        if (isClosed) {
            throw new IllegalStateException("the store is closed");
        }
        if (client == null) {
            S3ClientBuilder builder = S3Client.builder()
                    .httpClientBuilder(Apache5HttpClient.builder().expectContinueEnabled(false))
                    .region(location.region())
                    .endpointOverride(location.endpoint())
                    .forcePathStyle(location.isPathStyle())
                    // Many compatible servers know neither chunks nor the newer checksums, but check Content-MD5.
                    .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false));
            client = withoutNewerChecksums(builder).build();
        }
        return client;
    }

    private static S3ClientBuilder withoutNewerChecksums(S3ClientBuilder builder) {
        try {
            return builder.requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                    .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED);
        } catch (NoClassDefFoundError _) {
            // An SDK before 2.30 lacks these settings, and does not send such checksums by itself.
            return builder;
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        if (client != null) {
            client.close();
            client = null;
        }
    }

    @Override
    public String toString() {
        return location.describe("");
    }
}
