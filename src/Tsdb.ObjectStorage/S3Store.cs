using System.Net;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Amazon;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Amazon.SecurityToken;
using Tsdb.Model.Objects;

namespace Tsdb.ObjectStorage;

/// <summary>Objects in S3-compatible storage. Safe for concurrent use.</summary>
/// <remarks>
/// Objects are at most 16 MiB, so each is one request whose signature covers its content hash, and the service rejects data altered in transit. The client
/// retries network and service failures.
/// </remarks>
/// <param name="client">The client, owned from now on.</param>
/// <param name="address">Bucket and prefix.</param>
internal sealed class S3Store(IAmazonS3 client, S3Address address) : IObjectStore
{
    private const int ReadAttempts = 5;

    /// <inheritdoc/>
    public string Address => address.ToString();

    /// <summary>Supplies the wording of remedies.</summary>
    public S3Options Options { private get; init; } = new();

    /// <inheritdoc/>
    public async Task<IReadOnlyList<StoredObject>> ListAsync(string directory, CancellationToken cancellationToken)
    {
        string prefix = $"{address.Prefix}{directory}/";
        return await TryAsync(prefix, "listed", async () =>
        {
            var found = new List<StoredObject>();
            var request = new ListObjectsV2Request { BucketName = address.Bucket, Prefix = prefix };
            ListObjectsV2Response response;
            do
            {
                response = await client.ListObjectsV2Async(request, cancellationToken);
                found.AddRange((response.S3Objects ?? []).Select(item => new StoredObject(item.Key[prefix.Length..], item.LastModified ?? DateTime.MaxValue)));
                request.ContinuationToken = response.NextContinuationToken;
            }
            while (response.IsTruncated == true && !string.IsNullOrEmpty(request.ContinuationToken));

            // Directory buckets do not sort their listings.
            return response.IsTruncated == true
                ? throw new IOException("the service truncated the listing without a continuation token")
                : found.OrderBy(item => item.Name, StringComparer.Ordinal).ToArray();
        });
    }

    /// <inheritdoc/>
    public async Task WriteAsync(string name, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        string key = address.Prefix + name;
        await TryAsync(key, "written", async () =>
        {
            using Stream content = StreamOf(bytes);
            var request = new PutObjectRequest { BucketName = address.Bucket, Key = key, InputStream = content, UseChunkEncoding = false };
#pragma warning disable CA5351 // the protocol's integrity check, not a security measure: buckets with Object Lock reject uploads without it
            request.MD5Digest = Convert.ToBase64String(MD5.HashData(bytes.Span));
#pragma warning restore CA5351
            return await client.PutObjectAsync(request, cancellationToken);
        });
    }

    /// <inheritdoc/>
    public async Task<StoredBytes> ReadAsync(string name, CancellationToken cancellationToken)
    {
        string key = address.Prefix + name;
        return await TryAsync(key, "read", async () =>
        {
            for (int attempt = 1; ; attempt++)
            {
                using GetObjectResponse response = await client.GetObjectAsync(address.Bucket, key, cancellationToken);
                var bytes = new StoredBytes(checked((int)response.ContentLength));
                try
                {
                    await response.ResponseStream.ReadExactlyAsync(bytes.Memory, cancellationToken);
                    return bytes;
                }
                catch (IOException) when (attempt < ReadAttempts)
                {
                    bytes.Dispose(); // the connection broke within the body; the client repeats only requests that fail before it
                }
            }
        });
    }

    /// <inheritdoc/>
    public async Task<Stream> OpenAsync(string name, int offsetBytes, int lengthBytes, CancellationToken cancellationToken)
    {
        string key = address.Prefix + name;
        var request = new GetObjectRequest { BucketName = address.Bucket, Key = key, ByteRange = new ByteRange(offsetBytes, offsetBytes + lengthBytes - 1L) };
        return await TryAsync(key, "read", async () =>
        {
            try
            {
                // HTTP lets a server or a proxy ignore the range, and send the whole object.
                GetObjectResponse response = await client.GetObjectAsync(request, cancellationToken);
                if ((response.ContentRange ?? "bytes 0-").StartsWith($"bytes {offsetBytes}-", StringComparison.Ordinal))
                {
                    return response.ResponseStream;
                }

                response.Dispose();
                throw new IOException("the service does not support range requests");
            }
            catch (AmazonServiceException beyondEnd) when (beyondEnd.StatusCode == HttpStatusCode.RequestedRangeNotSatisfiable)
            {
                return Stream.Null;
            }
        });
    }

    /// <inheritdoc/>
    public async Task DeleteAsync(string name, CancellationToken cancellationToken)
    {
        string key = address.Prefix + name;
        await TryAsync(key, "deleted", () => client.DeleteObjectAsync(address.Bucket, key, cancellationToken));
    }

    /// <inheritdoc/>
    public void Dispose() => client.Dispose();

    private static MemoryStream StreamOf(ReadOnlyMemory<byte> bytes) => MemoryMarshal.TryGetArray(bytes, out ArraySegment<byte> array)
        ? new MemoryStream(array.Array!, array.Offset, array.Count, writable: false)
        : new MemoryStream(bytes.ToArray(), writable: false);

    private async Task<T> TryAsync<T>(string key, string operation, Func<Task<T>> action)
    {
        try
        {
            return await action();
        }
        catch (Exception failure) when (failure is AmazonClientException or AmazonServiceException or HttpRequestException or IOException
            or InvalidOperationException or InvalidDataException or ProcessAWSCredentialException) // the last three: a profile that the SDK cannot use
        {
            Exception cause = CauseOf(failure);
            if (cause is AmazonServiceException { ErrorCode: "RequestTimeTooSkewed" })
            {
                // The SDK compensates for a wrong clock, but keeps its offset once the clock is right again, so that every later request would fail.
                AWSConfigs.ManualClockCorrection = TimeSpan.Zero;
            }

            throw new ObjectStoreException(
                $"s3://{address.Bucket}/{key} could not be {operation}: {FirstSentenceOf(cause.Message)}. {HintFor(cause)}", failure)
            {
                IsMissing = cause is AmazonServiceException { ErrorCode: "NoSuchKey" },
            };
        }
    }

    // A wrapper around a timeout or an assume-role failure has a generic message; the inner exception has the cause.
    private static Exception CauseOf(Exception failure)
    {
        for (Exception? cause = failure; cause is not null; cause = cause.InnerException)
        {
            if (cause is TimeoutException or AmazonSecurityTokenServiceException)
            {
                return cause;
            }
        }

        return failure;
    }

    // Later sentences may fill pages: the client lists every place where it looked for credentials.
    private static string FirstSentenceOf(string message) => message.Split('\n')[0].Split(". ")[0].Trim().TrimEnd('.');

    private string HintFor(Exception failure) => failure switch
    {
        AmazonSecurityTokenServiceException => "Check the role's ARN and trust policy, and the source credentials or web-identity token.",
        InvalidOperationException or InvalidDataException or ProcessAWSCredentialException or FileNotFoundException =>
            "Check the credentials of the profile or environment. For SSO or MFA, use a profile with "
            + "credential_process = aws configure export-credentials --profile NAME.",
        AmazonServiceException { ErrorCode: "NoSuchBucket" } => "Create the bucket, or correct its name.",
        AmazonServiceException { ErrorCode: "NoSuchKey" } => "The object is missing.",
        AmazonServiceException { ErrorCode: "InvalidObjectState" } => "The object is archived: restore it, and remove the bucket's lifecycle rule.",
        AmazonServiceException { ErrorCode: "InvalidAccessKeyId" or "SignatureDoesNotMatch" or "ExpiredToken" or "InvalidToken" } =>
            "Check AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_SESSION_TOKEN, or the profile.",
        AmazonServiceException { ErrorCode: "RequestTimeTooSkewed" } => "Correct the system clock.",
        AmazonServiceException { ErrorCode: "PermanentRedirect" or "AuthorizationHeaderMalformed" or "IllegalLocationConstraintException" } =>
            $"Specify the bucket's region with {Options.OptionPrefix}region.",
        AmazonServiceException { StatusCode: HttpStatusCode.Forbidden } =>
            "The credentials need s3:ListBucket on the bucket and s3:GetObject, s3:PutObject and s3:DeleteObject on its objects.",
        AmazonServiceException { StatusCode: not 0 } => $"If the failure is temporary, {Options.RetryAdvice}.",
        AmazonClientException { InnerException: null } => "Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or specify a profile.",
        _ => $"Check the network and the {Options.OptionPrefix}endpoint address, then {Options.RetryAdvice}.",
    };
}
