using System.Data.Common;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Tsdb.Client;

/// <summary>The settings of a client. They are validated and copied when it is created.</summary>
public sealed class TsdbClientOptions
{
    private const string ConnectionStringForm = "a URL, or Endpoint=URL[,URL];Token=...;Tenant=...;Database=...";

    /// <summary>The URLs of one server or of the nodes of one cluster, with any path prefix. The client stays with one until it fails.</summary>
    public IReadOnlyList<Uri> Endpoints { get; set; } = [];

    /// <summary>The access token; null for none.</summary>
    public string? Token { get; set; }

    /// <summary>The tenant; null for that of the token.</summary>
    public string? Tenant { get; set; }

    /// <summary>The database of every call that names none, including PromQL, labels and deletions.</summary>
    /// <remarks>With null, writes, records, InfluxQL and SQL use <c>tsdb</c>, and PromQL, labels and deletions of samples span all databases.</remarks>
    public string? Database { get; set; }

    /// <summary>
    /// True if a query may omit corrupt data, or an unavailable shard group or storage tier, with a warning. Default false: the server's setting
    /// <c>Query:PartialResults</c> decides.
    /// </summary>
    public bool AllowPartialResults { get; set; }

    /// <summary>How long a sample may wait for others before it is sent. Default: 1 s.</summary>
    public TimeSpan FlushInterval { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>The maximum number of unacknowledged samples, of 24 bytes each plus the labels of each series. Default: 1,000,000.</summary>
    /// <remarks>A record counts as a sample. Records are also limited to 64 bytes times this number, or to two batches if that is more.</remarks>
    public int MaxBufferedSamples { get; set; } = 1_000_000;

    /// <summary>The maximum size of a write request before compression, unless one sample is larger. From 1 KiB to 16 MiB. Default: 1 MiB.</summary>
    public int MaxBatchBytes { get; set; } = 1 << 20;

    /// <summary>Whether writes are compressed with gzip; null, the default, compresses them unless all endpoints are on loopback.</summary>
    public bool? CompressWrites { get; set; }

    /// <summary>
    /// How long a server may be silent. A node that does not answer a health probe in this time is abandoned. Once a batch has been unacknowledged for this
    /// long, a full buffer rejects writes, and queries stop waiting for earlier writes. Default: 5 s.
    /// </summary>
    public TimeSpan StallTimeout { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>How long a query or deletion is retried. Writes are retried until the client is disposed. Default: 15 s.</summary>
    public TimeSpan RetryTimeout { get; set; } = TimeSpan.FromSeconds(15);

    /// <summary>How long one request to a responsive node may take. Default: 150 s, which exceeds the server's default query timeout.</summary>
    public TimeSpan RequestTimeout { get; set; } = TimeSpan.FromSeconds(150);

    /// <summary>How long a batch may be unacknowledged before syncing and disposing fail. Default: 60 s.</summary>
    public TimeSpan SyncTimeout { get; set; } = TimeSpan.FromSeconds(60);

    /// <summary>Sends the requests, for custom TLS settings, proxies or Unix sockets; null for the default. The client does not dispose it.</summary>
    public HttpMessageHandler? Handler { get; set; }

    /// <summary>Receives reports of failed nodes and of rejected or lost samples. Without one, hints and a long wait go to standard error.</summary>
    public ILoggerFactory LoggerFactory { get; set; } = NullLoggerFactory.Instance;

    /// <summary>The clock for timestamps, timeouts and retry delays.</summary>
    public TimeProvider TimeProvider { get; set; } = TimeProvider.System;

    /// <summary>Parses a connection string: a URL, or <c>Endpoint=URL[,URL];Token=...;Tenant=...;Database=...</c>.</summary>
    /// <exception cref="ArgumentException">The string is malformed, has an unknown key, or has no endpoint.</exception>
    public static TsdbClientOptions Parse(string connectionString)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(connectionString);
        bool isUrl = connectionString.TrimStart().StartsWith("http", StringComparison.OrdinalIgnoreCase);
        var values = new DbConnectionStringBuilder();
        try
        {
            values.ConnectionString = isUrl ? $"Endpoint={connectionString}" : connectionString;
        }
        catch (ArgumentException error)
        {
            throw new ArgumentException($"The connection string must be {ConnectionStringForm}", nameof(connectionString), error);
        }

        // No message quotes the string, because it may contain the token.
        Uri[] endpoints = [.. Take("Endpoint")?.Split(',').Select(UrlOf) ?? []];
        var options = new TsdbClientOptions { Endpoints = endpoints, Token = Take("Token"), Tenant = Take("Tenant"), Database = Take("Database") };
        return values.Count == 0 && options.Endpoints.Count > 0 ? options : throw new ArgumentException(
            $"The connection string has {(values.Count > 0 ? $"the unknown key \"{values.Keys.Cast<string>().First()}\"" : "no endpoint")}; " +
            $"it must be {ConnectionStringForm}",
            nameof(connectionString));

        string? Take(string key) => values.TryGetValue(key, out object? value) && values.Remove(key) ? (string)value : null;

        Uri UrlOf(string text, int index) => Uri.TryCreate(text.Trim(), UriKind.Absolute, out Uri? url)
            ? url
            : throw new ArgumentException($"Endpoint {index + 1} of the connection string is not a URL.", nameof(connectionString));
    }

    /// <summary>Returns a validated copy, in which each endpoint ends with a slash.</summary>
    internal TsdbClientOptions Validated()
    {
        Require(
            Endpoints is { Count: > 0 } && Endpoints.All(url => url is { IsAbsoluteUri: true, Scheme: "http" or "https", UserInfo: "", Query: "" }),
            "Endpoints must be one or more http or https URLs without credentials or a query, such as http://127.0.0.1:9201.");
        Require(!$"{Token}{Tenant}".AsSpan().ContainsAnyExceptInRange('!', '~'), "Token and Tenant must be printable ASCII without spaces or line breaks.");
        Require(Database is not "", "Database must not be empty.");
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(MaxBufferedSamples);
        ArgumentOutOfRangeException.ThrowIfLessThan(MaxBatchBytes, 1 << 10);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(MaxBatchBytes, 16 << 20);
        CheckDuration(FlushInterval);
        CheckDuration(StallTimeout);
        CheckDuration(RetryTimeout);
        CheckDuration(RequestTimeout);
        CheckDuration(SyncTimeout);
        ArgumentNullException.ThrowIfNull(LoggerFactory);
        ArgumentNullException.ThrowIfNull(TimeProvider);
        var copy = (TsdbClientOptions)MemberwiseClone();
        copy.Endpoints = [.. Endpoints.Select(url => new Uri($"{url.GetLeftPart(UriPartial.Path).TrimEnd('/')}/"))];
        return copy;
    }

    private static void CheckDuration(TimeSpan duration, [CallerArgumentExpression(nameof(duration))] string name = "") =>
        Require(duration >= TimeSpan.FromMilliseconds(1) && duration <= TimeSpan.FromDays(1), $"{name} must be from 1 ms to 1 day.");

    private static void Require(bool condition, string message)
    {
        if (!condition)
        {
            throw new ArgumentException(message);
        }
    }
}
