using System.Net;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Tsdb.Model.Objects;

namespace Tsdb.ObjectStorage;

/// <summary>Objects in S3-compatible storage. Safe for concurrent use.</summary>
/// <remarks>
/// Objects are at most 16 MiB, so each is one request whose signature covers its content hash, and the service rejects data altered in transit. The client
/// retries network and service failures.
/// </remarks>
internal sealed class S3Store : IObjectStore
{
    private const int ReadAttempts = 5;

    private readonly S3Address _address;
    private readonly S3Options _options;
    private readonly S3Credentials _credentials;
    private readonly AmazonS3Client _client;

    /// <summary>Opens a store. Makes no request.</summary>
    /// <param name="address">Bucket and prefix.</param>
    /// <param name="options">The settings.</param>
    /// <param name="credentials">The credentials; null for the default chain.</param>
    /// <exception cref="ObjectStoreException">The named profile does not exist.</exception>
    public S3Store(S3Address address, S3Options options, AWSCredentials? credentials = null)
    {
        AmazonS3Config config = S3Configuration.Of(options);
        (_address, _options, _credentials) = (address, options, new S3Credentials(config, credentials));
        _client = new AmazonS3Client(_credentials, config);
    }

    /// <inheritdoc/>
    public string Address => _address.ToString();

    /// <inheritdoc/>
    public async Task<IReadOnlyList<StoredObject>> ListAsync(string directory, CancellationToken cancellationToken)
    {
        string prefix = $"{_address.Prefix}{directory}/";
        return await TryAsync(prefix, "listed", async () =>
        {
            var found = new List<StoredObject>();
            var request = new ListObjectsV2Request { BucketName = _address.Bucket, Prefix = prefix };
            ListObjectsV2Response response;
            do
            {
                response = await _client.ListObjectsV2Async(request, cancellationToken);
                found.AddRange((response.S3Objects ?? []).Select(item => new StoredObject(item.Key[prefix.Length..], item.LastModified ?? DateTime.MaxValue)));
                request.ContinuationToken = response.NextContinuationToken;
            }
            while (response.IsTruncated == true && !string.IsNullOrEmpty(request.ContinuationToken));

            // Directory buckets do not sort their listings.
            return response.IsTruncated == true
                ? throw new IOException("the service truncated the listing without a continuation token")
                : found.OrderBy(item => item.Name, StringComparer.Ordinal).ToArray();
        }, cancellationToken);
    }

    /// <inheritdoc/>
    public async Task WriteAsync(string name, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        string key = _address.Prefix + name;
        await TryAsync(key, "written", async () =>
        {
            using Stream content = StreamOf(bytes);
            var request = new PutObjectRequest { BucketName = _address.Bucket, Key = key, InputStream = content, UseChunkEncoding = false };
            if (_options.Bucket.StorageClass is { } storageClass && IsBulkData(name))
            {
                request.StorageClass = storageClass;
            }

            if (_options.Bucket.Sse is { } method)
            {
                request.ServerSideEncryptionMethod = method;
                request.ServerSideEncryptionKeyManagementServiceKeyId = _options.Bucket.SseKmsKeyId;
            }

#pragma warning disable CA5351 // the protocol's integrity check, not a security measure: buckets with Object Lock reject uploads without it
            request.MD5Digest = Convert.ToBase64String(MD5.HashData(bytes.Span));
#pragma warning restore CA5351
            return await _client.PutObjectAsync(request, cancellationToken);
        }, cancellationToken);
    }

    /// <inheritdoc/>
    public async Task<StoredBytes> ReadAsync(string name, CancellationToken cancellationToken)
    {
        string key = _address.Prefix + name;
        return await TryAsync(key, "read", async () =>
        {
            for (int attempt = 1; ; attempt++)
            {
                using GetObjectResponse response = await _client.GetObjectAsync(_address.Bucket, key, cancellationToken);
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
        }, cancellationToken);
    }

    /// <inheritdoc/>
    public async Task<Stream> OpenAsync(string name, int offsetBytes, int lengthBytes, CancellationToken cancellationToken)
    {
        string key = _address.Prefix + name;
        var request = new GetObjectRequest { BucketName = _address.Bucket, Key = key, ByteRange = new ByteRange(offsetBytes, offsetBytes + lengthBytes - 1L) };
        return await TryAsync(key, "read", async () =>
        {
            try
            {
                // HTTP lets a server or a proxy ignore the range, and send the whole object.
                GetObjectResponse response = await _client.GetObjectAsync(request, cancellationToken);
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
        }, cancellationToken);
    }

    /// <inheritdoc/>
    public async Task DeleteAsync(string name, CancellationToken cancellationToken)
    {
        string key = _address.Prefix + name;
        await TryAsync(key, "deleted", async () =>
        {
            try
            {
                return await _client.DeleteObjectAsync(_address.Bucket, key, cancellationToken);
            }
            catch (AmazonS3Exception missing) when (missing is { StatusCode: HttpStatusCode.NotFound, ErrorCode: not "NoSuchBucket" })
            {
                return null; // Google Cloud Storage reports a missing key, where S3 reports success
            }
        }, cancellationToken);
    }

    /// <inheritdoc/>
    public void Dispose() => _client.Dispose();

    private static MemoryStream StreamOf(ReadOnlyMemory<byte> bytes) => MemoryMarshal.TryGetArray(bytes, out ArraySegment<byte> array)
        ? new MemoryStream(array.Array!, array.Offset, array.Count, writable: false)
        : new MemoryStream(bytes.ToArray(), writable: false);

    // Infrequent-access classes bill each read, and a minimum size and duration. Holders, markers and catalogs are small, and often read or replaced.
    private static bool IsBulkData(string name) => name.Split('/') is ["parts", ..] or ["blocks", _, not "meta.json"];

    private async Task<T> TryAsync<T>(string key, string operation, Func<Task<T>> action, CancellationToken cancellationToken)
    {
        for (bool isFirst = true; ; isFirst = false)
        {
            Task load = _credentials.LoadAsync();
            try
            {
                await load.WaitAsync(cancellationToken);
                return await action();
            }
            catch (AmazonS3Exception rejected) when (isFirst && S3Failures.IsAboutSignature(rejected))
            {
                // The SDK takes its clock offset from each response, but does not retry once the offset is back to zero.
                _credentials.Discard(load);
            }
            catch (Exception failure) when (S3Failures.IsExpected(failure))
            {
                throw S3Failures.Describe($"s3://{_address.Bucket}/{key} could not be {operation}", failure, _options);
            }
        }
    }
}
