using System.Collections.Concurrent;
using System.Net;
using System.Net.Http.Headers;
using System.Security;
using System.Security.Cryptography;
using System.Text;

namespace Tsdb.Testing.S3;

/// <summary>
/// An in-process S3-compatible server with one bucket and the operations in use: put, list, delete, and get of objects and ranges. It verifies the
/// signature and payload hash of every request, requires Content-MD5 like a bucket with Object Lock, and drops connections on demand. It also serves the STS
/// actions that issue temporary credentials. Thread-safe.
/// </summary>
public sealed class S3Server : IDisposable
{
    /// <summary>The name of the bucket.</summary>
    public const string Bucket = "backups";

    /// <summary>The accepted access key.</summary>
    public const string AccessKey = "AKTEST";

    /// <summary>The secret key of <see cref="AccessKey"/>.</summary>
    public const string SecretKey = "secret/of+tests";

    private const string ETag = "ETag: \"0123456789abcdef0123456789abcdef\""; // not the MD5, as for an encrypted object

    private readonly RawHttpServer _server;
    private readonly ConcurrentDictionary<string, DateTimeOffset> _written = new(StringComparer.Ordinal);
    private readonly S3Signature _signature = new(AccessKey, SecretKey);

    /// <summary>Starts the server on a free port.</summary>
    public S3Server() => _server = new RawHttpServer(HandleAsync);

    /// <summary>The server's address.</summary>
    public Uri Address => _server.Address;

    /// <summary>The objects by key.</summary>
    public ConcurrentDictionary<string, byte[]> Objects { get; } = new(StringComparer.Ordinal);

    /// <summary>The method and key of each request that was executed and responded to.</summary>
    public ConcurrentQueue<(string Method, string Key)> Requests { get; } = new();

    /// <summary>The region that signatures must name; null for any.</summary>
    public string? Region { get; init; }

    /// <summary>The token service at the same address.</summary>
    public SecurityTokenService Sts { get; } = new();

    /// <summary>The maximum number of keys in one page of a listing.</summary>
    public int PageSize { get; set; } = 1000;

    /// <summary>The time used as LastModified of new objects. It does not advance by itself.</summary>
    public DateTimeOffset Now { get; set; } = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>
    /// Given a request's method and key, returns true to drop its connection: before a PUT takes effect, or halfway through the response to a GET.
    /// </summary>
    public Func<string, string, bool> ShouldAbort { get; set; } = (_, _) => false;

    /// <summary>Given a request's method and key, returns true to never respond while keeping the connection open.</summary>
    public Func<string, string, bool> ShouldHang { get; set; } = (_, _) => false;

    /// <summary>Given a request's method and key, returns true to respond with 503 SlowDown.</summary>
    public Func<string, string, bool> ShouldThrottle { get; set; } = (_, _) => false;

    /// <summary>Sees each request first, and may delay the body of its response. Returns the error to respond with, or null.</summary>
    public Func<HttpExchange, (HttpStatusCode Status, string Code)?> Intercept { get; set; } = _ => null;

    /// <summary>How far the clock that signatures are checked against is ahead of the system clock.</summary>
    public TimeSpan ClockOffset { get; set; }

    /// <summary>True to send the whole object in response to a range request, as HTTP allows.</summary>
    public bool IgnoresRanges { get; set; }

    private DateTimeOffset SigningTime => TimeProvider.System.GetUtcNow() + ClockOffset;

    /// <inheritdoc/>
    public void Dispose() => _server.Dispose();

    private async Task HandleAsync(HttpExchange exchange)
    {
        if (Intercept(exchange) is var (status, code))
        {
            await RejectAsync(exchange, status, code);
            return;
        }

        string hosted = exchange.Headers["Host"].StartsWith($"{Bucket}.", StringComparison.Ordinal) ? Bucket : "";
        string[] path = (hosted + exchange.Target).Split('?')[0].TrimStart('/').Split('/', 2);
        string key = path.Length == 2 ? Uri.UnescapeDataString(path[1]) : "";
        bool isAborted = ShouldAbort(exchange.Method, key);
        if (ShouldHang(exchange.Method, key))
        {
            return; // the client keeps waiting on the open connection
        }

        S3Signature signature = exchange.Headers.GetValueOrDefault("x-amz-security-token") == SecurityTokenService.SessionToken
            ? SecurityTokenService.Signature
            : _signature;
        if (exchange is { Method: "POST", Target: "/" })
        {
            await Sts.HandleAsync(exchange);
        }
        else if (signature.Validate(exchange, SigningTime, Region) is { } fault)
        {
            await RejectAsync(exchange, HttpStatusCode.Forbidden, fault);
        }
        else if (exchange.Method == "PUT" && exchange.Headers.GetValueOrDefault("Content-MD5") != Md5Of(exchange.Body))
        {
            await RejectAsync(exchange, HttpStatusCode.BadRequest, "BadDigest");
        }
        else if (ShouldThrottle(exchange.Method, key))
        {
            await RejectAsync(exchange, HttpStatusCode.ServiceUnavailable, "SlowDown");
        }
        else if (path[0] != Bucket)
        {
            await RejectAsync(exchange, HttpStatusCode.NotFound, "NoSuchBucket");
        }
        else if (isAborted && exchange.Method != "GET")
        {
            exchange.Abort();
        }
        else
        {
            await ExecuteAsync(exchange, key, isAborted);
        }
    }

    private async Task ExecuteAsync(HttpExchange exchange, string key, bool isAborted)
    {
        if (!isAborted)
        {
            Requests.Enqueue((exchange.Method, key));
        }

        switch (exchange.Method)
        {
            case "PUT":
                _written[key] = Now;
                Objects[key] = exchange.Body;
                await exchange.RespondAsync(HttpStatusCode.OK, [], header: ETag);
                break;
            case "DELETE":
                Objects.TryRemove(key, out _);
                await exchange.RespondAsync(HttpStatusCode.NoContent, []);
                break;
            case "GET" when key.Length == 0:
                await exchange.RespondAsync(HttpStatusCode.OK, Encoding.UTF8.GetBytes(List(exchange.Target)), isAborted);
                break;
            case "GET" when Objects.TryGetValue(key, out byte[]? bytes):
                await (exchange.Headers.TryGetValue("Range", out string? range) && !IgnoresRanges
                    ? SendRangeAsync(exchange, bytes, RangeHeaderValue.Parse(range).Ranges.Single())
                    : exchange.RespondAsync(HttpStatusCode.OK, bytes, isAborted, ETag));
                break;
            case "GET":
                await RejectAsync(exchange, HttpStatusCode.NotFound, "NoSuchKey");
                break;
            default:
                await RejectAsync(exchange, HttpStatusCode.NotImplemented, "NotImplemented");
                break;
        }
    }

    private Task SendRangeAsync(HttpExchange exchange, byte[] bytes, RangeItemHeaderValue range)
    {
        (int first, int last) = ((int)range.From!, (int)Math.Min(range.To!.Value, bytes.Length - 1));
        return first > last
            ? RejectAsync(exchange, HttpStatusCode.RequestedRangeNotSatisfiable, "InvalidRange")
            : exchange.RespondAsync(HttpStatusCode.PartialContent, bytes[first..(last + 1)], header: $"Content-Range: bytes {first}-{last}/{bytes.Length}");
    }

    private string List(string target)
    {
        Dictionary<string, string> query = target.Split('?', 2)[^1].Split('&').Select(pair => pair.Split('=', 2))
            .ToDictionary(pair => pair[0], pair => Uri.UnescapeDataString(pair[^1]));
        string prefix = query.GetValueOrDefault("prefix", "");
        string after = query.GetValueOrDefault("continuation-token", "");
        IEnumerable<string> found = Objects.Keys.Where(key => key.StartsWith(prefix, StringComparison.Ordinal) && string.CompareOrdinal(key, after) > 0);
        string[] keys = [.. found.Order(StringComparer.Ordinal)];
        bool isTruncated = keys.Length > PageSize;
        string[] page = keys[..Math.Min(keys.Length, PageSize)];
        IEnumerable<string> contents = page.Select(key =>
            $"<Contents><Key>{SecurityElement.Escape(key)}</Key><Size>{Objects[key].Length}</Size>"
            + $"<LastModified>{_written[key].UtcDateTime:yyyy-MM-dd'T'HH:mm:ss.fff'Z'}</LastModified></Contents>");
        string next = isTruncated ? $"<NextContinuationToken>{SecurityElement.Escape(page[^1])}</NextContinuationToken>" : "";
        return $"<ListBucketResult><Name>{Bucket}</Name><KeyCount>{page.Length}</KeyCount><IsTruncated>{(isTruncated ? "true" : "false")}</IsTruncated>"
            + $"{next}{string.Concat(contents)}</ListBucketResult>";
    }

#pragma warning disable CA5351 // required by S3
    private static string Md5Of(byte[] body) => Convert.ToBase64String(MD5.HashData(body));
#pragma warning restore CA5351

    private Task RejectAsync(HttpExchange exchange, HttpStatusCode status, string code) => exchange.RespondAsync(
        status, Encoding.UTF8.GetBytes($"<Error><Code>{code}</Code><Message>Test server error: {code}.</Message></Error>"), header: $"Date: {SigningTime:R}");
}
